/** Reads a table at a point in time, or a partition at an LSN, from the archive. */
@NullMarked
package dev.stator.archive.read;

import org.jspecify.annotations.NullMarked;
