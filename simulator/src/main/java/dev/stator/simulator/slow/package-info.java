/** A simulated cluster with a slow member, and the checks of its latency and its moves. */
@NullMarked
package dev.stator.simulator.slow;

import org.jspecify.annotations.NullMarked;
