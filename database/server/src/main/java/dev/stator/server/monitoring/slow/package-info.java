/** Finds where the time of slow requests went, and keeps a log of them. */
@NullMarked
package dev.stator.server.monitoring.slow;

import org.jspecify.annotations.NullMarked;
