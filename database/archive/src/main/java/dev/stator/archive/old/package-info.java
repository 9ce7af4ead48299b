/**
 * Reads an archive without the cluster that has written it: for the restore of a whole cluster, for
 * the backups that it brings along, and for {@code stator verify}. Nothing here changes that
 * archive.
 */
@NullMarked
package dev.stator.archive.old;

import org.jspecify.annotations.NullMarked;
