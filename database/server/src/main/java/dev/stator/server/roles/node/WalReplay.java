package dev.stator.server.roles.node;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.replication.GroupId;
import dev.stator.server.roles.runtime.ShardRunner;
import dev.stator.storageengine.wal.WalVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Passes each record of a node's WAL to the shard of its group, and finds the highest group id. It
 * ends the start if the logs leave too little of the heap to run in.
 */
final class WalReplay implements WalVisitor {
    private static final int HEAP_PERCENT_MAX = 70;

    /** How often the heap is measured while records of the heap's size are replayed. */
    private static final int CHECKS_PER_HEAP = 32;

    /**
     * The first check comes after records of an eighth of the heap. Fewer cannot be the cause of a
     * full heap.
     */
    private static final int FIRST_CHECK_DIVISOR = 8;

    private final List<ShardRunner> shards;
    private final long heapBytes;
    private long bytesUntilCheck;
    private long lastGroup = GroupId.SYSTEM.value();

    WalReplay(List<ShardRunner> shards, long heapBytes) {
        this.shards = shards;
        this.heapBytes = heapBytes;
        this.bytesUntilCheck = heapBytes / FIRST_CHECK_DIVISOR;
    }

    /** Returns the highest id of a group that the replayed records name, ended groups included. */
    long lastGroup() {
        return lastGroup;
    }

    @Override
    public void record(long groupId, boolean reset, byte[] payload) {
        bytesUntilCheck -= payload.length;
        if (bytesUntilCheck < 0) {
            bytesUntilCheck = heapBytes / CHECKS_PER_HEAP;
            checkHeap();
        }
        GroupId group = new GroupId(groupId);
        if (ReplicaRecord.Ended.isKey(group)
                && ReplicaRecordCodec.decode(payload) instanceof ReplicaRecord.Ended ended) {
            ended.groups().ranges().forEach(r -> lastGroup = Math.max(lastGroup, r.last()));
            shards.forEach(shard -> shard.logged().recover(group, payload));
        } else {
            lastGroup = Math.max(lastGroup, groupId);
            shards.get(group.shard(shards.size())).logged().recover(group, payload);
        }
    }

    /**
     * Fails if the heap is too full. It measures the real usage, because the nodes of a process
     * share the heap and may need unequal parts.
     */
    private void checkHeap() {
        if (isHeapFull()) {
            System.gc();
            if (isHeapFull()) {
                throw new UncheckedIOException(
                        new IOException(
                                ("the logs of the last run do not fit into a heap of %d MiB: start"
                                                + " with at least the STATOR_MEMORY of that run, and lower it"
                                                + " after a clean stop")
                                        .formatted(heapBytes >> 20)));
            }
        }
    }

    private boolean isHeapFull() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory() > heapBytes / 100 * HEAP_PERCENT_MAX;
    }

    @Override
    public void forgotten(long groupId) {
        record(groupId, true, ReplicaRecordCodec.encode(new ReplicaRecord.Forgotten()));
    }
}
