/**
 * A shard of a storage node. {@link StorageShard} dispatches its events, and {@link ShardParts}
 * wires its parts.
 *
 * <p>Each subpackage uses only those before it in this order: {@code port}, {@code log}, {@code
 * context}, {@code recovery}, {@code replica}, {@code split}, {@code snapshot}, {@code leadership},
 * {@code report}, {@code spool}, {@code hosting}.
 */
@NullMarked
package dev.stator.storagenode.shard;

import org.jspecify.annotations.NullMarked;
