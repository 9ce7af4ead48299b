/**
 * Creates, changes, describes and deletes tables and their indexes. A task commits a client's
 * change to the table's record; a workflow then makes the cluster match that record. {@code
 * TableAdmin} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.tables;

import org.jspecify.annotations.NullMarked;
