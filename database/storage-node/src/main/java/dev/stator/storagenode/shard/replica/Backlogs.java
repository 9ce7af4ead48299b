package dev.stator.storagenode.shard.replica;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.replication.BacklogRange;
import dev.stator.replication.BacklogSender;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ShardPort;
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
 * Saves the entries that members and indexes lack to the change log when the logs in memory are
 * truncated, and reads them back on demand. Entries with stream records are in the change log
 * already.
 *
 * <p>Correctness does not depend on a backlog: a member that meets a gap gets a snapshot, and an
 * index is repaired. So a group's backlog is abandoned when the node has no space for it, or when a
 * snapshot would be smaller.
 */
public final class Backlogs {
    /** The most reads in flight. Each one fills one message. */
    static final int READS_MAX = 4;

    private final ShardContext shard;
    private final Function<GroupId, OptionalLong> sizes;

    /** The groups in which a member lacked entries at the last truncation. It is never iterated. */
    private final Map<GroupId, BacklogState> states = new HashMap<>();

    private final SequencedMap<ReaderId, Runnable> waiting = new LinkedHashMap<>();
    private int reads;

    private static final class BacklogState {
        private final long sinceNanos;
        private long bytes;
        private boolean isAbandoned;

        BacklogState(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    /**
     * Identifies one reader of a group's backlog.
     *
     * @param index the index that the node feeds, or NONE if the node itself is catching up
     */
    record ReaderId(GroupId group, NodeId node, TableId index) {}

    /**
     * @param sizes returns the size of a group's items, if the item count scan has counted them
     */
    public Backlogs(ShardContext shard, Function<GroupId, OptionalLong> sizes) {
        this.shard = shard;
        this.sizes = sizes;
    }

    /**
     * Saves what members lack before the replica's log is truncated.
     *
     * @return the LSN up to which the log may be truncated
     */
    long keep(HostedReplica replica, long toLsn) {
        if (toLsn > replica.group().baseLsn()) {
            keepForMembers(replica, toLsn);
        }
        return toLsn;
    }

    private void keepForMembers(HostedReplica replica, long toLsn) {
        ReplicationGroup group = replica.group();
        long afterLsn = Math.max(group.baseLsn(), group.neededAboveLsn(shard.nowNanos()));
        if (afterLsn >= toLsn || !replica.isUsable()) {
            states.remove(replica.id());
            return;
        }
        BacklogState backlog =
                states.computeIfAbsent(replica.id(), _ -> new BacklogState(shard.nowNanos()));
        backlog.isAbandoned |= isOutgrown(replica, backlog);
        if (backlog.isAbandoned) {
            return;
        }
        for (long lsn = afterLsn + 1; lsn <= toLsn; lsn++) {
            backlog.bytes += group.entry(lsn).sizeBytes();
        }
        backlog.isAbandoned = !append(group, afterLsn, toLsn);
    }

    /**
     * Saves the log up to an LSN for the indexes. It saves from the first entry on, because the
     * files accept nothing below what they have, and a member may lack those entries.
     *
     * @return false if there is no space
     */
    boolean keepForIndexes(HostedReplica replica, long toLsn) {
        return append(replica.group(), replica.group().baseLsn(), toLsn);
    }

    private boolean append(ReplicationGroup group, long afterLsn, long toLsn) {
        List<LogEntry> entries = new ArrayList<>();
        entries.add(BacklogPage.placeholder(afterLsn, group.ballotAt(afterLsn)));
        for (long lsn = afterLsn + 1; lsn <= toLsn; lsn++) {
            LogEntry entry = group.entry(lsn);
            if (!StreamEntry.isStreamed(entry)) {
                entries.add(entry);
            }
        }
        return shard.port().appendToBacklog(group.id(), entries);
    }

    /** Returns whether the backlog's start has expired, or the backlog is larger than the items. */
    private boolean isOutgrown(HostedReplica replica, BacklogState backlog) {
        return shard.nowNanos() - backlog.sinceNanos >= ShardPort.BACKLOG_RETENTION.toNanos()
                || (backlog.bytes > shard.limits().catchUpBytes()
                        && backlog.bytes > sizes.apply(replica.id()).orElse(Long.MAX_VALUE));
    }

    boolean has(GroupId group) {
        BacklogState backlog = states.get(group);
        return (backlog == null || !backlog.isAbandoned) && shard.port().hasBacklog(group);
    }

    /** Forgets the backlog of a stopped replica. */
    void forget(GroupId group) {
        states.remove(group);
    }

    /** Reads the next entries for a follower. */
    void read(HostedReplica replica, NodeId follower) {
        Supplier<Optional<BacklogSender>> sender = replica.group()::backlogs;
        await(
                new ReaderId(replica.id(), follower, TableId.NONE),
                () -> sender.get().flatMap(present -> present.wantedBy(follower)),
                (range, run) ->
                        sender.get()
                                .ifPresent(present -> {
                                    present.onRead(follower, range, run, shard.nowNanos());
                                    shard.wake(replica);
                                }));
    }

    /**
     * Reads the next entries for an index.
     *
     * @param then gets the first entries of the range, without a gap. It is not called if the
     *     reader asks for another range before its turn
     */
    void read(ReaderId reader, BacklogRange range, Consumer<List<LogEntry>> then) {
        await(
                reader,
                () -> Optional.of(range),
                (_, run) -> {
                    boolean follows = !run.isEmpty() && run.getFirst().lsn() == range.afterLsn();
                    then.accept(follows ? run.subList(1, run.size()) : List.of());
                });
    }

    /** Queues a read. Readers take turns. */
    private void await(
            ReaderId reader,
            Supplier<Optional<BacklogRange>> wanted,
            BiConsumer<BacklogRange, List<LogEntry>> then) {
        waiting.put(
                reader, () -> wanted.get().ifPresent(range -> read(reader.group(), range, then)));
        beginReads();
    }

    private void beginReads() {
        while (reads < READS_MAX && !waiting.isEmpty()) {
            waiting.pollFirstEntry().getValue().run();
        }
    }

    private void read(
            GroupId group, BacklogRange range, BiConsumer<BacklogRange, List<LogEntry>> then) {
        reads++;
        ShardPort port = shard.port();
        BacklogPage page = new BacklogPage(range);
        long afterLsn = Math.max(0, range.afterLsn() - 1);
        LongConsumer done =
                _ -> {
                    reads--;
                    then.accept(range, page.run());
                    beginReads();
                };
        port.readBacklog(
                group,
                afterLsn,
                range.toLsn(),
                page.ofBacklog(),
                () -> port.readChangeLog(group, afterLsn, range.toLsn(), page.ofStreams(), done));
    }
}
