/** Histories of weeks, in which every claim about a backup is held against its restore. */
@NullMarked
package dev.stator.simulator.recovery;

import org.jspecify.annotations.NullMarked;
