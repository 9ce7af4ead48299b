/** Baselines that measure the machine itself, for comparison with Stator's results. */
@NullMarked
package dev.stator.tools.floor;

import org.jspecify.annotations.NullMarked;
