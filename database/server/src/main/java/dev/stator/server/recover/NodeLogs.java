package dev.stator.server.recover;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.wal.WalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Collects each group's log ranges from a node's WAL. Unlike the replay at a start, it continues
 * after damage. It also keeps the ranges that later checkpoints have truncated, because a lagging
 * store may need them.
 */
final class NodeLogs implements WalReader.Visitor {
    private final WalReader wal;
    private final SortedMap<GroupId, GroupLog> logs = new TreeMap<>();
    private long interruptions;
    private long undecodable;

    /** The records of one group. */
    static final class GroupLog {
        private final List<LogRange> ranges = new ArrayList<>();
        private Optional<ReplicaDescriptor> descriptor = Optional.empty();
        private boolean isHosted;

        /** The number of damaged places that the WAL had before the group's last entries. */
        private long interruptions;

        List<LogRange> ranges() {
            return ranges;
        }

        Optional<ReplicaDescriptor> descriptor() {
            return descriptor;
        }

        /** Returns false if the replica was dropped. */
        boolean isHosted() {
            return isHosted;
        }
    }

    NodeLogs(WalReader wal) {
        this.wal = wal;
    }

    SortedMap<GroupId, GroupLog> byGroup() {
        return logs;
    }

    /** Returns the number of records that pass their checksum and cannot be decoded. */
    long undecodable() {
        return undecodable;
    }

    @Override
    public void record(long groupId, byte[] payload, long walPosition) {
        GroupId group = new GroupId(groupId);
        if (ReplicaRecord.Ended.isKey(group)) {
            return;
        }
        try {
            add(
                    logs.computeIfAbsent(group, _ -> new GroupLog()),
                    ReplicaRecordCodec.decode(payload),
                    walPosition);
        } catch (MalformedEncodingException e) {
            undecodable++;
            interrupted();
        }
    }

    private void add(GroupLog log, ReplicaRecord record, long walPosition) {
        switch (record) {
            case ReplicaRecord.Hosted(var descriptor, var state, var _) -> {
                log.descriptor = Optional.of(descriptor);
                log.isHosted = true;
                begin(log, state, walPosition);
            }
            case ReplicaRecord.Progress(GroupRecord.Checkpoint state) ->
                    begin(log, state, walPosition);
            case ReplicaRecord.Progress(GroupRecord.Appended(var entries)) ->
                    append(log, entries, walPosition);
            case ReplicaRecord.Progress(GroupRecord.Promised _), ReplicaRecord.Ended _ -> {}
            case ReplicaRecord.Dropped dropped -> {
                log.descriptor = Optional.of(dropped.descriptor());
                log.isHosted = false;
            }
            case ReplicaRecord.Forgotten _ -> log.isHosted = false;
        }
    }

    private void begin(GroupLog log, GroupRecord.Checkpoint state, long walPosition) {
        LogRange range = new LogRange(wal, state.baseLsn(), Optional.of(state.baseBallot()));
        range.append(state.entries(), walPosition);
        log.ranges.add(range);
        log.interruptions = interruptions;
    }

    private void append(GroupLog log, List<LogEntry> entries, long walPosition) {
        if (entries.isEmpty()) {
            return;
        }
        LogEntry first = entries.getFirst();
        if (log.ranges.isEmpty() || !continues(log, first)) {
            log.ranges.add(new LogRange(wal, first.lsn() - 1, Optional.empty()));
        }
        log.ranges.getLast().append(entries, walPosition);
        log.interruptions = interruptions;
    }

    /**
     * Returns whether an entry continues the group's last range. After damage, a lost record may
     * have replaced the preceding entry, unless that entry has the same ballot.
     */
    private boolean continues(GroupLog log, LogEntry entry) {
        LogRange last = log.ranges.getLast();
        long before = entry.lsn() - 1;
        return log.interruptions == interruptions
                ? before == last.baseLsn() || last.has(before)
                : last.has(before) && last.ballotAt(before).equals(entry.ballot());
    }

    @Override
    public void forgotten(long groupId) {
        GroupLog log = logs.get(new GroupId(groupId));
        if (log != null) {
            log.isHosted = false;
        }
    }

    @Override
    public void interrupted() {
        interruptions++;
    }
}
