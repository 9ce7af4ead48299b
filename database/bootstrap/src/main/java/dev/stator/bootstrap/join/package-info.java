/**
 * How a starting node enters a cluster: the start check, formation, joining, and the rebuild of a
 * replaced disk. The package has no thread, clock, socket or randomness. It gets them from an
 * {@link dev.stator.bootstrap.join.EntryPort}, so the server and the simulator run the same
 * classes.
 */
@NullMarked
package dev.stator.bootstrap.join;

import org.jspecify.annotations.NullMarked;
