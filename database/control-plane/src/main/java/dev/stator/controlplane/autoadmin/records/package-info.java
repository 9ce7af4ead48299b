/**
 * Stores the cluster's metadata as items of the system group: their formats, the conditional
 * writes, and the queue that runs one change at a time. {@code ClusterRecords} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.records;

import org.jspecify.annotations.NullMarked;
