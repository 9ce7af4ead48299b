package dev.stator.storagenode.shard.replica;

import dev.stator.model.table.TableId;
import dev.stator.replication.BacklogRange;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.indexes.FeedHost;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the part of a replica's log with change records that an index has not applied. Every
 * storage replica does so, since it may become leader, or be asked by a leader that lacks them.
 *
 * <pre>
 *  RELEASED      ──a truncation would drop such records──► HELD
 *  HELD          ──the indexes have applied them─────────► RELEASED
 *  HELD          ──after a while, or memory is short─────► WRITING (to the backlog)
 *  WRITING       ──the backlog is durable────────────────► RELEASED
 *  HELD, WRITING ──the backlog has no space──────────────► HELD, or RELEASED if memory is short
 * </pre>
 *
 * <p>Held entries stay in memory and in the WAL. An index that keeps up applies them within a
 * second. So entries go into files only if an index lags or the logs exceed their memory.
 */
final class UnappliedLog {
    /**
     * How long entries are held: several times the interval between two truncations of change
     * records.
     */
    static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final HostedReplica replica;
    private final ShardContext shard;
    private final Backlogs backlogs;
    private RetentionState state = RetentionState.RELEASED;
    private long heldSinceNanos;
    private long heldToLsn;

    /** The log may be truncated up to this LSN, whatever the indexes lack. */
    private long releasedLsn;

    private enum RetentionState {
        RELEASED,
        HELD,
        WRITING
    }

    UnappliedLog(HostedReplica replica, ShardContext shard, Backlogs backlogs) {
        this.replica = replica;
        this.shard = shard;
        this.backlogs = backlogs;
    }

    /** Returns whether a truncation is held back. The group needs ticks meanwhile. */
    boolean delaysTruncation() {
        if (state == RetentionState.HELD
                && Math.max(freeLsn(), replica.group().baseLsn()) >= heldToLsn) {
            state = RetentionState.RELEASED;
        }
        return state == RetentionState.HELD;
    }

    /**
     * Returns how far the log may be truncated, given that the group wants to truncate it up to
     * {@code toLsn}.
     */
    long release(long toLsn) {
        heldToLsn = toLsn;
        if (state == RetentionState.HELD && toLsn <= freeLsn()) {
            state = RetentionState.RELEASED;
        } else if (state == RetentionState.RELEASED && toLsn > freeLsn()) {
            hold();
        } else if (state == RetentionState.HELD && isDue()) {
            write(toLsn);
        }
        return Math.min(toLsn, freeLsn());
    }

    private long freeLsn() {
        return replica.isUsable()
                ? Math.max(releasedLsn, replica.partition().committed().records().neededAboveLsn())
                : Long.MAX_VALUE;
    }

    private void hold() {
        state = RetentionState.HELD;
        heldSinceNanos = shard.nowNanos();
    }

    private boolean isDue() {
        return shard.nowNanos() - heldSinceNanos >= HOLD_NANOS || !fitsMemory();
    }

    private void write(long toLsn) {
        if (!backlogs.keepForIndexes(replica, toLsn)) {
            notWritten(toLsn);
            return;
        }
        state = RetentionState.WRITING;
        shard.port()
                .flushChangeLog(() -> {
                    if (shard.port().hasBacklog(replica.id())) {
                        releaseTo(toLsn);
                    } else {
                        notWritten(toLsn);
                    }
                    shard.wake(replica);
                });
    }

    private void notWritten(long toLsn) {
        if (fitsMemory()) {
            hold();
        } else {
            releaseTo(toLsn);
        }
    }

    private boolean fitsMemory() {
        return replica.logSizeBytes() <= shard.limits().retainedBytes()
                && shard.logs().bytes() <= shard.limits().allLogsBytes();
    }

    private void releaseTo(long lsn) {
        releasedLsn = lsn;
        state = RetentionState.RELEASED;
    }

    /**
     * Reads a page of committed entries for an index that a node feeds.
     *
     * @param then gets the entries without a gap, or none if the first one is missing
     */
    void read(
            NodeId node, TableId index, long afterLsn, long toLsn, Consumer<List<LogEntry>> then) {
        ReplicationGroup group = replica.group();
        if (afterLsn >= group.baseLsn()) {
            List<LogEntry> page = new ArrayList<>();
            long bytes = 0;
            for (long lsn = afterLsn + 1; lsn <= toLsn && bytes < FeedHost.PAGE_BYTES; lsn++) {
                page.add(group.entry(lsn));
                bytes += page.getLast().sizeBytes();
            }
            then.accept(page);
            return;
        }
        backlogs.read(
                new Backlogs.ReaderId(group.id(), node, index),
                new BacklogRange(afterLsn, Math.min(toLsn, group.baseLsn()), FeedHost.PAGE_BYTES),
                then);
    }
}
