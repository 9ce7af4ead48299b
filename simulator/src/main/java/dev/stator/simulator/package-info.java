/**
 * Runs a whole cluster in one thread, with simulated time, disks and network. One seed is one
 * history.
 */
@NullMarked
package dev.stator.simulator;

import org.jspecify.annotations.NullMarked;
