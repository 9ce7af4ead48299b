/**
 * Assigns the parts of the archive's work and of large jobs to other nodes, and takes such parts
 * from the leader.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.workers;

import org.jspecify.annotations.NullMarked;
