/** Refuses more data before a server that keeps it in memory runs out of heap. */
@NullMarked
package dev.stator.server.endpoint.heap;

import org.jspecify.annotations.NullMarked;
