/**
 * Runs one node: wires its shards, storage, MemDS and auto-admin together, from the start to the
 * stop.
 */
@NullMarked
package dev.stator.server.roles.node;

import org.jspecify.annotations.NullMarked;
