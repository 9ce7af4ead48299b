/** The HTTP client for all outgoing calls of the server, except those to object stores. */
@NullMarked
package dev.stator.server.network.outbound;

import org.jspecify.annotations.NullMarked;
