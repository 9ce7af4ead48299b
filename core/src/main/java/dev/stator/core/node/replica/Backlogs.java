package dev.stator.core.node.replica;

import dev.stator.core.format.StreamEntry;
import dev.stator.core.node.context.ShardContext;
import dev.stator.core.node.port.ShardPort;
import dev.stator.model.table.TableId;
import dev.stator.replication.BacklogSender;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.replication.Stretch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Moves what members and indexes lack from the logs in a shard's memory into the change log, as the
 * logs are cut, and reads it for them when they are back. What a stream tells of is there already.
 *
 * <p>Nothing depends on a backlog: a member that finds a gap gets a snapshot, and an index is
 * repaired. So a group's is given up where the node has no room for it, and where a snapshot would
 * be smaller.
 */
public final class Backlogs {
    /** Reads under way, of one message each. */
    static final int READS_MAX = 4;

    private final ShardContext shard;
    private final Function<GroupId, OptionalLong> sizes;

    /** Of groups where a member lacked something at the last cut. Never iterated. */
    private final Map<GroupId, Kept> kept = new HashMap<>();

    private final SequencedMap<Reader, Runnable> waiting = new LinkedHashMap<>();
    private int reads;

    private static final class Kept {
        private final long sinceNanos;
        private long bytes;
        private boolean givenUp;

        Kept(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    /**
     * Who reads the files of a group.
     *
     * @param index that the node feeds; NONE where it catches up itself
     */
    record Reader(GroupId group, NodeId node, TableId index) {}

    /**
     * @param sizes returns the size of a group's items, if the census has counted them
     */
    public Backlogs(ShardContext shard, Function<GroupId, OptionalLong> sizes) {
        this.shard = shard;
        this.sizes = sizes;
    }

    /**
     * The replica's log is about to be cut.
     *
     * @return up to where
     */
    long keep(HostedReplica replica, long toLsn) {
        if (toLsn > replica.group().baseLsn()) {
            keepForMembers(replica, toLsn);
        }
        return toLsn;
    }

    private void keepForMembers(HostedReplica replica, long toLsn) {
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
        for (long lsn = afterLsn + 1; lsn <= toLsn; lsn++) {
            backlog.bytes += group.entry(lsn).sizeBytes();
        }
        backlog.givenUp = !give(group, afterLsn, toLsn);
    }

    /**
     * Keeps the log up to an LSN before it is cut. It begins with the first entry, as the files
     * take nothing below what they have, and a member may lack that.
     *
     * @return false where there is no room
     */
    boolean keepForIndexes(HostedReplica replica, long toLsn) {
        return give(replica.group(), replica.group().baseLsn(), toLsn);
    }

    private boolean give(ReplicationGroup group, long afterLsn, long toLsn) {
        List<LogEntry> entries = new ArrayList<>();
        entries.add(BacklogReading.placeholder(afterLsn, group.ballotAt(afterLsn)));
        for (long lsn = afterLsn + 1; lsn <= toLsn; lsn++) {
            LogEntry entry = group.entry(lsn);
            if (!StreamEntry.isTold(entry)) {
                entries.add(entry);
            }
        }
        return shard.port().keepInBacklog(group.id(), entries);
    }

    /** Whether its beginning is deleted by now, or the items are fewer bytes. */
    private boolean isOutgrown(HostedReplica replica, Kept backlog) {
        return shard.nowNanos() - backlog.sinceNanos >= ShardPort.BACKLOG_KEPT.toNanos()
                || (backlog.bytes > shard.limits().catchUpBytes()
                        && backlog.bytes > sizes.apply(replica.id()).orElse(Long.MAX_VALUE));
    }

    boolean has(GroupId group) {
        Kept backlog = kept.get(group);
        return (backlog == null || !backlog.givenUp) && shard.port().hasBacklog(group);
    }

    /** The replica has stopped. */
    void forget(GroupId group) {
        kept.remove(group);
    }

    /** A member waits for its next entries. */
    void read(HostedReplica replica, NodeId follower) {
        Supplier<Optional<BacklogSender>> sender = replica.group()::backlogs;
        await(
                new Reader(replica.id(), follower, TableId.NONE),
                () -> sender.get().flatMap(present -> present.wantedBy(follower)),
                (stretch, run) ->
                        sender.get()
                                .ifPresent(present -> {
                                    present.onRead(follower, stretch, run, shard.nowNanos());
                                    shard.wake(replica);
                                }));
    }

    /**
     * An index waits for its next entries.
     *
     * @param then given the first of them, without a gap; not where the reader asks for others
     *     before its turn
     */
    void read(Reader reader, Stretch stretch, Consumer<List<LogEntry>> then) {
        await(
                reader,
                () -> Optional.of(stretch),
                (_, run) -> {
                    boolean follows = !run.isEmpty() && run.getFirst().lsn() == stretch.afterLsn();
                    then.accept(follows ? run.subList(1, run.size()) : List.of());
                });
    }

    /** Readers take turns. */
    private void await(
            Reader reader,
            Supplier<Optional<Stretch>> wanted,
            BiConsumer<Stretch, List<LogEntry>> then) {
        waiting.put(
                reader,
                () -> wanted.get().ifPresent(stretch -> read(reader.group(), stretch, then)));
        beginReads();
    }

    private void beginReads() {
        while (reads < READS_MAX && !waiting.isEmpty()) {
            waiting.pollFirstEntry().getValue().run();
        }
    }

    private void read(GroupId group, Stretch stretch, BiConsumer<Stretch, List<LogEntry>> then) {
        reads++;
        ShardPort port = shard.port();
        BacklogReading reading = new BacklogReading(stretch);
        long afterLsn = Math.max(0, stretch.afterLsn() - 1);
        LongConsumer done =
                _ -> {
                    reads--;
                    then.accept(stretch, reading.run());
                    beginReads();
                };
        port.readBacklog(
                group,
                afterLsn,
                stretch.toLsn(),
                reading.ofBacklog(),
                () -> port.readLog(group, afterLsn, stretch.toLsn(), reading.ofStreams(), done));
    }
}
