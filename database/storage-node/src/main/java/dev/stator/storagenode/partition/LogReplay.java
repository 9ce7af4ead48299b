package dev.stator.storagenode.partition;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.LogEntry;

/** Recomputes the store batches of entries that a replica has already applied. */
public final class LogReplay {
    private final ReplicaDescriptor descriptor;
    private final LocalIndexes local;

    public LogReplay(ReplicaDescriptor descriptor) {
        this.descriptor = descriptor;
        this.local = new LocalIndexes(descriptor);
    }

    /**
     * @param stateBefore the partition's encoded state at the LSN before the entry
     */
    public StoreBatch batchOf(LogEntry entry, byte[] stateBefore) {
        PartitionState before = PartitionState.decode(stateBefore);
        EntryEffects effects =
                EntryEffects.of(entry, before.splits().narrow(descriptor), local, before.records());
        return effects.toBatch(descriptor, entry, effects.stateAfter(before, entry).encode());
    }
}
