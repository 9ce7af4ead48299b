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
 * What a node's WAL has of each group. Unlike a start, it keeps the stretches that later
 * checkpoints have cut, because a lagging store may need them, and it goes on behind damage.
 */
final class NodeLogs implements WalReader.Visitor {
    private final WalReader wal;
    private final SortedMap<GroupId, Log> logs = new TreeMap<>();
    private long interruptions;
    private long undecodable;

    /** The records of one group. */
    static final class Log {
        private final List<Stretch> stretches = new ArrayList<>();
        private Optional<ReplicaDescriptor> descriptor = Optional.empty();
        private boolean isHosted;

        /** The WAL's interruptions at the group's last entries. */
        private long interruptions;

        List<Stretch> stretches() {
            return stretches;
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

    SortedMap<GroupId, Log> byGroup() {
        return logs;
    }

    /** Returns the number of records that pass their checksum and cannot be decoded. */
    long undecodable() {
        return undecodable;
    }

    @Override
    public void record(long groupId, byte[] payload, long place) {
        GroupId group = new GroupId(groupId);
        if (ReplicaRecord.Ended.isKey(group)) {
            return;
        }
        try {
            add(
                    logs.computeIfAbsent(group, _ -> new Log()),
                    ReplicaRecordCodec.decode(payload),
                    place);
        } catch (MalformedEncodingException e) {
            undecodable++;
            interrupted();
        }
    }

    private void add(Log log, ReplicaRecord record, long place) {
        switch (record) {
            case ReplicaRecord.Hosted(var descriptor, var state, var _) -> {
                log.descriptor = Optional.of(descriptor);
                log.isHosted = true;
                begin(log, state, place);
            }
            case ReplicaRecord.Progress(GroupRecord.Checkpoint state) -> begin(log, state, place);
            case ReplicaRecord.Progress(GroupRecord.Appended(var entries)) ->
                    append(log, entries, place);
            case ReplicaRecord.Progress(GroupRecord.Promised _), ReplicaRecord.Ended _ -> {}
            case ReplicaRecord.Dropped dropped -> {
                log.descriptor = Optional.of(dropped.descriptor());
                log.isHosted = false;
            }
            case ReplicaRecord.Forgotten _ -> log.isHosted = false;
        }
    }

    private void begin(Log log, GroupRecord.Checkpoint state, long place) {
        Stretch stretch = new Stretch(wal, state.baseLsn(), Optional.of(state.baseBallot()));
        stretch.append(state.entries(), place);
        log.stretches.add(stretch);
        log.interruptions = interruptions;
    }

    private void append(Log log, List<LogEntry> entries, long place) {
        if (entries.isEmpty()) {
            return;
        }
        LogEntry first = entries.getFirst();
        if (log.stretches.isEmpty() || !continues(log, first)) {
            log.stretches.add(new Stretch(wal, first.lsn() - 1, Optional.empty()));
        }
        log.stretches.getLast().append(entries, place);
        log.interruptions = interruptions;
    }

    /** A lost record may have replaced the preceding entry, unless that has the same ballot. */
    private boolean continues(Log log, LogEntry entry) {
        Stretch last = log.stretches.getLast();
        long before = entry.lsn() - 1;
        return log.interruptions == interruptions
                ? before == last.baseLsn() || last.has(before)
                : last.has(before) && last.ballotAt(before).equals(entry.ballot());
    }

    @Override
    public void forgotten(long groupId) {
        Log log = logs.get(new GroupId(groupId));
        if (log != null) {
            log.isHosted = false;
        }
    }

    @Override
    public void interrupted() {
        interruptions++;
    }
}
