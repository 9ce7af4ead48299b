/**
 * Cuts the power of a cluster of real processes under load, and checks what it answers. {@link
 * dev.stator.tools.poweroff.PowerOffRun} is the run. The other classes are the choice of faults,
 * the clients, and the checkers, which do no I/O.
 */
@NullMarked
package dev.stator.tools.poweroff;

import org.jspecify.annotations.NullMarked;
