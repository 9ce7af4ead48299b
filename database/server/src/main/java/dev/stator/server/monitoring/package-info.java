/** Monitors the health of the nodes of a process, and gathers their metrics. */
@NullMarked
package dev.stator.server.monitoring;

import org.jspecify.annotations.NullMarked;
