/**
 * The monitor of a process: it counts requests, keeps their history in files of its own, and raises
 * alarms. Nothing here needs a quorum.
 */
@NullMarked
package dev.stator.server.monitoring.availability;

import org.jspecify.annotations.NullMarked;
