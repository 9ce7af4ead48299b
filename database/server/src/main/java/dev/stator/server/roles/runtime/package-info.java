/**
 * The runtime of the pure roles: event loops and their threads, the clock, the loops of the WAL and
 * of the store, and a runner for each role.
 */
@NullMarked
package dev.stator.server.roles.runtime;

import org.jspecify.annotations.NullMarked;
