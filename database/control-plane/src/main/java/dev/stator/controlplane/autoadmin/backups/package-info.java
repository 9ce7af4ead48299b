/** Creates, lists, deletes and restores backups, which are pinned points in time of the archive. */
@NullMarked
package dev.stator.controlplane.autoadmin.backups;

import org.jspecify.annotations.NullMarked;
