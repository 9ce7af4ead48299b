/**
 * The wiring of a node and of the embedded cluster: their files, formation, roles, listeners and
 * metrics, from the start to the stop.
 */
@NullMarked
package dev.stator.server.node;

import org.jspecify.annotations.NullMarked;
