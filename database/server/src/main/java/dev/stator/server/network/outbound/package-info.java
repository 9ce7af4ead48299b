/** The HTTP client for all that the server asks of others, except object stores. */
@NullMarked
package dev.stator.server.network.outbound;

import org.jspecify.annotations.NullMarked;
