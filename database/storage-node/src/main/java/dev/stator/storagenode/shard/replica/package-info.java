/**
 * One replica: it joins a replication group, a partition and the feeds of its indexes to the
 * shard's WAL, store and network. It reaches the higher packages through {@link ReplicaHost}.
 */
@NullMarked
package dev.stator.storagenode.shard.replica;

import org.jspecify.annotations.NullMarked;
