/**
 * Deliberate bugs that the checkers must catch. They are planted at the ports of the real code, not
 * in it.
 */
@NullMarked
package dev.stator.simulator.plant;

import org.jspecify.annotations.NullMarked;
