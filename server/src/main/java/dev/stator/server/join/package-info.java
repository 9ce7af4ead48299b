/**
 * How a starting node enters a cluster: the start check, formation, joining, and the refill of a
 * replaced disk.
 */
@NullMarked
package dev.stator.server.join;

import org.jspecify.annotations.NullMarked;
