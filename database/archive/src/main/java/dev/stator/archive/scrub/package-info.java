/** Gives a node's scrub the archive's copy of its partitions. */
@NullMarked
package dev.stator.archive.scrub;

import org.jspecify.annotations.NullMarked;
