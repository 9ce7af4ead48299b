/** The reads and writes that a router sends to a partition, and their responses. */
@NullMarked
package dev.stator.protocol.items;

import org.jspecify.annotations.NullMarked;
