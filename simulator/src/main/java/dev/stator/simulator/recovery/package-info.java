/** Histories of weeks, in which every claim about a backup is checked by restoring it. */
@NullMarked
package dev.stator.simulator.recovery;

import org.jspecify.annotations.NullMarked;
