/** The parts of large work that auto-admin assigns to other nodes, and their reports. */
@NullMarked
package dev.stator.protocol.workers;

import org.jspecify.annotations.NullMarked;
