package dev.stator.simulator.check;

import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.simulator.engine.Simulation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The committed versions of every item, in log order. The maps are never iterated. */
final class CommittedVersions implements CommitListener {

    /**
     * @param writeId of the call that made the version; zero where the item is not there
     * @param sinceNanos when a replica first applied it
     */
    record Version(long writeId, long sinceNanos) {}

    private static final Version NEVER_WRITTEN = new Version(0, Long.MIN_VALUE);

    private final Simulation simulation;
    private final Map<ByteBuffer, List<Version>> versions = new HashMap<>();

    CommittedVersions(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void committed(StoreWrite write) {
        long writeId =
                switch (write) {
                    case StoreWrite.Put(var _, StoreValue value) ->
                            WorkloadItems.writeId(StoredItem.parse(value).item());
                    case StoreWrite.Delete _ -> 0;
                };
        versions.computeIfAbsent(
                        ByteBuffer.wrap(write.key()), _ -> new ArrayList<>(List.of(NEVER_WRITTEN)))
                .add(new Version(writeId, simulation.nowNanos()));
    }

    /** Returns all versions of an item. The first stands for the absent item. */
    List<Version> of(byte[] storeKey) {
        return versions.getOrDefault(ByteBuffer.wrap(storeKey), List.of(NEVER_WRITTEN));
    }

    /**
     * Returns the ids of an item's writes, in order. It omits deletes, and the unchanged rewrites
     * by transactions that only check the item.
     */
    List<Long> writeIdsOf(byte[] storeKey) {
        List<Long> writeIds = new ArrayList<>();
        for (Version version : of(storeKey)) {
            boolean again = !writeIds.isEmpty() && writeIds.getLast() == version.writeId();
            if (version.writeId() != 0 && !again) {
                writeIds.add(version.writeId());
            }
        }
        return writeIds;
    }

    /** Returns the index of the last version with this write id, or -1. */
    static int lastIndexOf(List<Version> versions, long writeId) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            if (versions.get(i).writeId() == writeId) {
                return i;
            }
        }
        return -1;
    }
}
