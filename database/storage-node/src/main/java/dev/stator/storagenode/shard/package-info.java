/**
 * A shard of a storage node. {@link StorageShard} dispatches its events, and {@link ShardParts}
 * wires its parts. ARCHITECTURE.md lists their packages.
 */
@NullMarked
package dev.stator.storagenode.shard;

import org.jspecify.annotations.NullMarked;
