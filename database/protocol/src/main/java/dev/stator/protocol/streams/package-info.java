/** Describes streams and their shards. */
@NullMarked
package dev.stator.protocol.streams;

import org.jspecify.annotations.NullMarked;
