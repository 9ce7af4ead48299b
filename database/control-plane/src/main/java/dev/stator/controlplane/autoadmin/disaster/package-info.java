/** Restores the tables and backups of a cluster that is gone, from its archive. */
@NullMarked
package dev.stator.controlplane.autoadmin.disaster;

import org.jspecify.annotations.NullMarked;
