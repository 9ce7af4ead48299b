/**
 * What a shard reports to MemDS and auto-admin: its routes, its replicas, their sizes and their
 * heat.
 */
@NullMarked
package dev.stator.storagenode.shard.report;

import org.jspecify.annotations.NullMarked;
