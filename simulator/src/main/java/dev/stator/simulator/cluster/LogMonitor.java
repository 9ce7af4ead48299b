package dev.stator.simulator.cluster;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.HashMap;
import java.util.Map;

/** Tracks each replica's last LSN from the WAL's records, to count rare events. */
final class LogMonitor {
    private final Simulation simulation;
    private final Map<GroupId, Long> lastLsn = new HashMap<>();

    LogMonitor(Simulation simulation) {
        this.simulation = simulation;
    }

    /** A record was read back. */
    void recovered(GroupId group, ReplicaRecord record) {
        take(group, record);
    }

    /** A record is written. */
    void appended(GroupId group, ReplicaRecord record) {
        if (take(group, record)) {
            simulation.happened(RareEvent.ENTRIES_REPLACED);
        }
    }

    /** Returns whether the record replaces existing entries. */
    private boolean take(GroupId group, ReplicaRecord record) {
        return switch (record) {
            case ReplicaRecord.Progress(GroupRecord.Appended(var entries)) -> {
                if (entries.isEmpty()) {
                    yield false;
                }
                Long before = lastLsn.put(group, entries.getLast().lsn());
                yield before != null && entries.getFirst().lsn() <= before;
            }
            case ReplicaRecord.Hosted(var _, GroupRecord.Checkpoint checkpoint, var _) -> {
                lastLsn.put(group, checkpoint.baseLsn() + checkpoint.entries().size());
                yield false;
            }
            case ReplicaRecord.Progress _,
                    ReplicaRecord.Dropped _,
                    ReplicaRecord.Ended _,
                    ReplicaRecord.Forgotten _ ->
                    false;
        };
    }

    /** The replicas start from what their stores hold. */
    void started(Map<Long, StorePosition> positions) {
        positions.forEach((group, position) -> {
            Long last = lastLsn.get(new GroupId(group));
            if (last != null && position.appliedLsn() > last) {
                simulation.happened(RareEvent.STORE_AHEAD_OF_LOG);
            }
        });
    }
}
