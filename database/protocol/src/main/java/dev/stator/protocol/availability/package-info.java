/**
 * The measure of availability: counts of requests with their latencies, the times in which a node
 * gave no answers, and how the histories of all nodes are merged into one report.
 */
@NullMarked
package dev.stator.protocol.availability;

import org.jspecify.annotations.NullMarked;
