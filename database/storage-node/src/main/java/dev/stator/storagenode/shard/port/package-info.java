/**
 * What the process that runs a shard provides: its settings, and the port to network, WAL, store
 * and change log.
 */
@NullMarked
package dev.stator.storagenode.shard.port;

import org.jspecify.annotations.NullMarked;
