/**
 * Pushes the tables to every MemDS node. The pushes are also the heartbeats of the failure
 * detector. {@code MemDsFeed} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.memds;

import org.jspecify.annotations.NullMarked;
