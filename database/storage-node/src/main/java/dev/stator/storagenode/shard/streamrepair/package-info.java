/** Copies stream records from the nodes that have them to the replicas that lack them. */
@NullMarked
package dev.stator.storagenode.shard.streamrepair;

import org.jspecify.annotations.NullMarked;
