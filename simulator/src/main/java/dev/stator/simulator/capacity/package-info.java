/** Measures what a throttled table serves in a simulated cluster, and draws it. */
@NullMarked
package dev.stator.simulator.capacity;

import org.jspecify.annotations.NullMarked;
