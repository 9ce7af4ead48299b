package dev.stator.core.partition;

import dev.stator.core.format.PartitionState;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.replication.LogEntry;

/** Tells once more what entries that a replica has applied did to its store. */
public final class LogReplay {
    private final ReplicaDescriptor descriptor;
    private final LocalIndexes local;

    public LogReplay(ReplicaDescriptor descriptor) {
        this.descriptor = descriptor;
        this.local = new LocalIndexes(descriptor);
    }

    /**
     * @param stateBefore of the partition at the LSN before the entry
     */
    public StoreBatch batchOf(LogEntry entry, byte[] stateBefore) {
        PartitionState before = PartitionState.decode(stateBefore);
        EntryEffects effects =
                EntryEffects.of(entry, before.splits().narrow(descriptor), local, before.records());
        return effects.toBatch(descriptor, entry, effects.stateAfter(before, entry).encode());
    }
}
