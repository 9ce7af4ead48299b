/** Sorted runs: immutable sorted sequences of versions of items, in the objects of an archive. */
@NullMarked
package dev.stator.archive.sortedrun;

import org.jspecify.annotations.NullMarked;
