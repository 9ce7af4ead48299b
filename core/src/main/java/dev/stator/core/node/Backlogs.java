package dev.stator.core.node;

import dev.stator.core.format.StreamEntry;
import dev.stator.replication.BacklogSender;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.replication.Stretch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Moves what members lack from the logs in a shard's memory into the change log, as the logs are
 * cut, and reads it for them when they are back. What a stream tells of is there already.
 *
 * <p>Nothing depends on a backlog: a member that finds a gap gets a snapshot. So a group's is given
 * up where the node has no room for it, and where a snapshot would be smaller.
 */
final class Backlogs {
    /** Reads under way, of one message each. */
    static final int READS_MAX = 4;

    private final StorageShard shard;

    /** Of groups where a member lacked something at the last cut. Never iterated. */
    private final Map<GroupId, Kept> kept = new HashMap<>();

    private final SequencedSet<Reader> waiting = new LinkedHashSet<>();
    private int reads;

    private static final class Kept {
        private final long sinceNanos;
        private long bytes;
        private boolean givenUp;

        Kept(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private record Reader(HostedReplica replica, NodeId follower) {}

    Backlogs(StorageShard shard) {
        this.shard = shard;
    }

    /** The replica's log is about to be cut. */
    void keep(HostedReplica replica, long toLsn) {
        ReplicationGroup group = replica.group();
        long afterLsn = Math.max(group.baseLsn(), group.lackedAboveLsn(shard.nowNanos()));
        if (afterLsn >= toLsn || !replica.isUsable()) {
            kept.remove(replica.id());
            return;
        }
        Kept backlog = kept.computeIfAbsent(replica.id(), _ -> new Kept(shard.nowNanos()));
        backlog.givenUp |= isOutgrown(replica, backlog);
        if (backlog.givenUp) {
            return;
        }
        List<LogEntry> entries = new ArrayList<>();
        entries.add(BacklogReading.placeholder(afterLsn, group.ballotAt(afterLsn)));
        for (long lsn = afterLsn + 1; lsn <= toLsn; lsn++) {
            LogEntry entry = group.entry(lsn);
            backlog.bytes += entry.sizeBytes();
            if (!StreamEntry.isTold(entry)) {
                entries.add(entry);
            }
        }
        backlog.givenUp = !shard.port().keepInBacklog(replica.id(), entries);
    }

    /** Whether its beginning is deleted by now, or the items are fewer bytes. */
    private boolean isOutgrown(HostedReplica replica, Kept backlog) {
        return shard.nowNanos() - backlog.sinceNanos >= ShardPort.BACKLOG_KEPT.toNanos()
                || (backlog.bytes > shard.limits().catchUpBytes()
                        && backlog.bytes
                                > shard.reports().sizeBytes(replica.id()).orElse(Long.MAX_VALUE));
    }

    boolean has(GroupId group) {
        Kept backlog = kept.get(group);
        return (backlog == null || !backlog.givenUp) && shard.port().hasBacklog(group);
    }

    /** The replica has stopped. */
    void forget(GroupId group) {
        kept.remove(group);
    }

    /** A member waits for its next entries; members take turns. */
    void read(HostedReplica replica, NodeId follower) {
        waiting.add(new Reader(replica, follower));
        beginReads();
    }

    private void beginReads() {
        while (reads < READS_MAX && !waiting.isEmpty()) {
            Reader reader = waiting.removeFirst();
            sender(reader)
                    .flatMap(sender -> sender.wantedBy(reader.follower()))
                    .ifPresent(stretch -> read(reader, stretch));
        }
    }

    private static Optional<BacklogSender> sender(Reader reader) {
        return reader.replica().group().backlogs();
    }

    private void read(Reader reader, Stretch stretch) {
        reads++;
        ShardPort port = shard.port();
        GroupId group = reader.replica().id();
        BacklogReading reading = new BacklogReading(stretch);
        long afterLsn = Math.max(0, stretch.afterLsn() - 1);
        port.readBacklog(
                group,
                afterLsn,
                stretch.toLsn(),
                reading.ofBacklog(),
                () ->
                        port.readLog(
                                group,
                                afterLsn,
                                stretch.toLsn(),
                                reading.ofStreams(),
                                _ -> wasRead(reader, stretch, reading.run())));
    }

    private void wasRead(Reader reader, Stretch stretch, List<LogEntry> run) {
        reads--;
        sender(reader)
                .ifPresent(sender -> {
                    sender.onRead(reader.follower(), stretch, run, shard.nowNanos());
                    shard.wake(reader.replica());
                });
        beginReads();
    }
}
