/**
 * MemDS: the routing metadata in memory, and the tree that holds it. It answers the lookup that a
 * router sends for every request. It is not the source of truth: auto-admin decides on tables, and
 * storage nodes on membership.
 */
@NullMarked
package dev.stator.controlplane.memds;

import org.jspecify.annotations.NullMarked;
