package dev.stator.core.autoadmin;

import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.Invariants;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Removes a table that is DELETING, with its indexes.
 *
 * <pre>
 * TELLING   it is announced that the table takes no requests, until no router goes by it any more
 * ENDING    the partitions are told that the table's stream ended, if it was enabled: it holds all
 *           that routers were still told was written. One that has no leader for long, though its
 *           nodes are there, is not waited for
 * DROPPING  nodes are asked to drop their replicas. Enough: all have; or, after a while, so many
 *           of each group that the rest is no quorum
 * REMOVING  the table's item is removed; where it had streams that may still be read, it is kept
 *           as one of a dropped table
 * </pre>
 */
final class DeletionWork implements Work {
    private enum Phase {
        TELLING,
        ENDING,
        DROPPING,
        REMOVING
    }

    /** How long a partition is waited for that has the nodes for a leader, and none. */
    static final long LEADERLESS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AdminContext context;
    private final TableId table;
    private ReplicaDropping dropping;
    private final Announcement announcement;
    private final TableDefining defining;
    private boolean committing;
    private long endingSinceNanos;
    private Phase phase = Phase.TELLING;

    DeletionWork(AdminContext context, TableRecord record) {
        Invariants.check(
                record.status() == TableStatus.DELETING,
                "the replicas of a table are dropped that was not deleted",
                record.id(),
                record.status());
        this.context = context;
        this.table = record.id();
        this.announcement = new Announcement(context, table);
        this.defining = new TableDefining(context, record);
        this.dropping = new ReplicaDropping(context, record.replicas());
    }

    @Override
    public boolean isFor(TableRecord record) {
        return record.status() == TableStatus.DELETING;
    }

    @Override
    public void dropped(GroupReplica replica) {
        if (phase == Phase.DROPPING) {
            dropping.dropped(replica);
        }
    }

    @Override
    public void defined(TableDefined answer) {
        defining.defined(answer);
    }

    @Override
    public void advance() {
        if (phase == Phase.TELLING && announcement.isKnown()) {
            phase = Phase.ENDING;
            endingSinceNanos = context.nowNanos();
        }
        if (phase == Phase.ENDING) {
            endStream();
        }
        if (phase != Phase.DROPPING) {
            return;
        }
        dropping.ask();
        if (dropping.isEnough()) {
            phase = Phase.REMOVING;
            context.tasks().submit(new RemovalTask(context, table));
        }
    }

    private void endStream() {
        Optional<TableRecord> record = context.tables().find(table);
        if (record.filter(TableRecord::isStreamSettled).isPresent()) {
            phase = Phase.DROPPING;
            dropping =
                    new ReplicaDropping(
                            context, record.get().replicas()); // It may have been split.
            return;
        }
        defining.ask();
        if (defining.lacksNodes()) {
            endingSinceNanos = context.nowNanos();
        }
        boolean isLate = context.nowNanos() - endingSinceNanos >= LEADERLESS_NANOS;
        if (!committing && (defining.isKnown() || isLate)) {
            committing = true;
            context.change(table, this::ended, () -> committing = false);
        }
    }

    private Optional<TableRecord> ended(TableRecord record) {
        return isFor(record) ? Optional.of(defining.noted(record)) : Optional.empty();
    }
}
