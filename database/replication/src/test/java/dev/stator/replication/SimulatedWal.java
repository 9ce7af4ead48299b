package dev.stator.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The records of one node's replica: those that are synced, and those that a crash may lose. */
final class SimulatedWal {
    private final List<Written> synced = new ArrayList<>();
    private final List<Written> unsynced = new ArrayList<>();
    private RecoveredReplica durable = new RecoveredReplica();

    /** What was ever synced, also by replicas that are gone: others may still count on it. */
    private final Set<Ballot> promises = new HashSet<>();

    private final Map<Ballot, Long> lastLsns = new HashMap<>();

    /** A node writes the members at the base of the log with each checkpoint. */
    private record Written(GroupRecord record, @Nullable List<Member> baseMembers) {}

    void write(GroupRecord record, ReplicationGroup writer) {
        boolean isCheckpoint = record instanceof GroupRecord.Checkpoint;
        unsynced.add(new Written(record, isCheckpoint ? writer.baseMembers() : null));
    }

    int unsyncedRecords() {
        return unsynced.size();
    }

    /** Makes the next so many records durable. */
    void sync(int records) {
        List<Written> next = unsynced.subList(0, records);
        for (Written written : next) {
            synced.add(written);
            durable.replay(written.record());
            promises.add(durable.promised());
            List<LogEntry> entries =
                    switch (written.record()) {
                        case GroupRecord.Promised _ -> List.of();
                        case GroupRecord.Appended appended -> appended.entries();
                        case GroupRecord.Checkpoint checkpoint -> checkpoint.entries();
                    };
            entries.forEach(entry -> lastLsns.merge(entry.ballot(), entry.lsn(), Math::max));
        }
        next.clear();
    }

    void loseUnsynced() {
        unsynced.clear();
    }

    void clear() {
        synced.clear();
        unsynced.clear();
        durable = new RecoveredReplica();
    }

    boolean isEmpty() {
        return synced.isEmpty();
    }

    /** What a start would find; only to be read. */
    RecoveredReplica durable() {
        return durable;
    }

    boolean hasEverPromised(Ballot ballot) {
        return promises.contains(ballot);
    }

    boolean hasEverHeld(LogEntry entry) {
        return lastLsns.getOrDefault(entry.ballot(), 0L) >= entry.lsn();
    }

    /**
     * Replays the synced records for a start.
     *
     * @param firstMembers count where no checkpoint names others
     */
    ReplicationGroup.Origin recover(List<Member> firstMembers, boolean recovered) {
        RecoveredReplica replayed = new RecoveredReplica();
        List<Member> members = firstMembers;
        for (Written written : synced) {
            replayed.replay(written.record());
            members = written.baseMembers() == null ? members : written.baseMembers();
        }
        return new ReplicationGroup.Origin(GroupCluster.GROUP, members, replayed, recovered);
    }
}
