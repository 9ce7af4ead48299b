/** Rebuilds the logs of a shard's replicas from the WAL, before the shard starts. */
@NullMarked
package dev.stator.storagenode.shard.recovery;

import org.jspecify.annotations.NullMarked;
