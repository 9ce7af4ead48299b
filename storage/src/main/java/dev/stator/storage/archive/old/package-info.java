/**
 * Reads the archive of another cluster, for its restore and for {@code stator verify}. Nothing here
 * changes that archive.
 */
@NullMarked
package dev.stator.storage.archive.old;

import org.jspecify.annotations.NullMarked;
