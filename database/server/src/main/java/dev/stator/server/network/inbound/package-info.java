/** Reads HTTP/1.1 requests from the bytes of a connection. */
@NullMarked
package dev.stator.server.network.inbound;

import org.jspecify.annotations.NullMarked;
