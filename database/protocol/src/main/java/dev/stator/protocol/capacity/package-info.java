/** The capacity that a call consumes, which routers and storage nodes compute alike. */
@NullMarked
package dev.stator.protocol.capacity;

import org.jspecify.annotations.NullMarked;
