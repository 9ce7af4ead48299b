/** Runs a node's part in the canaries of its cluster, and makes the calls of its zone's canary. */
@NullMarked
package dev.stator.server.monitoring.canary;

import org.jspecify.annotations.NullMarked;
