/**
 * Runs operations: finds their partitions, and calls the replicas until one answers or the deadline
 * passes.
 */
@NullMarked
package dev.stator.router.routing;

import org.jspecify.annotations.NullMarked;
