/** Runs the server's start check, formation, join and disk replacement on simulated machines. */
@NullMarked
package dev.stator.simulator.entry;

import org.jspecify.annotations.NullMarked;
