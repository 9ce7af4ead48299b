/** Charts over time, for the simulator and the tools. */
@NullMarked
package dev.stator.model.plot;

import org.jspecify.annotations.NullMarked;
