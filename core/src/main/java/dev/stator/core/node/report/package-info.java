/**
 * What a shard tells MemDS and auto-admin: its routes, its replicas, their sizes and their heat.
 */
@NullMarked
package dev.stator.core.node.report;

import org.jspecify.annotations.NullMarked;
