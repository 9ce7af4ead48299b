/**
 * Selects the partitions to split, asks their leaders, and records the outcome. {@code
 * SplitCoordinator} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.splits;

import org.jspecify.annotations.NullMarked;
