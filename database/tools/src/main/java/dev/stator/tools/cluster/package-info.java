/**
 * A cluster of real processes on this machine, and the faults that can be done to it. The power-off
 * test and the game days run on it.
 */
@NullMarked
package dev.stator.tools.cluster;

import org.jspecify.annotations.NullMarked;
