/** Gives a node's scrub the archive's copy of its partitions. */
@NullMarked
package dev.stator.storage.archive.witness;

import org.jspecify.annotations.NullMarked;
