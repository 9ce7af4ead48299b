/**
 * Runs named failures on a cluster of real processes, and judges what clients and operators saw.
 * {@link dev.stator.tools.gameday.GameDay} is the run. The other classes are the faults, the
 * clients and the observer, and the results with their report, which do no I/O.
 */
@NullMarked
package dev.stator.tools.gameday;

import org.jspecify.annotations.NullMarked;
