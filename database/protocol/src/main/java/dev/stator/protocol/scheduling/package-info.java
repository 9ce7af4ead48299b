/** The pending tasks and timers of a state machine. */
@NullMarked
package dev.stator.protocol.scheduling;

import org.jspecify.annotations.NullMarked;
