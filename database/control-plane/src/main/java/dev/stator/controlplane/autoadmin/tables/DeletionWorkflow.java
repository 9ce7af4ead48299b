package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.replication.Invariants;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Removes a table that is DELETING, with its indexes.
 *
 * <pre>
 * PUSHING   MemDS is notified that the table is gone, until no router uses it and no backup needs
 *           its replicas
 * ENDING    if the table has an enabled stream, its partitions are asked to end it, so that the
 *           stream holds every acknowledged write. A partition that stays without a leader
 *           although its nodes are up is skipped
 * DROPPING  nodes are asked to drop their replicas, until all have done so or, after a while,
 *           no group has a quorum left
 * REMOVING  the table's record is removed; a table with readable streams becomes a dropped table
 * </pre>
 */
final class DeletionWorkflow implements Workflow {
    private enum DeletionPhase {
        PUSHING,
        ENDING,
        DROPPING,
        REMOVING
    }

    /**
     * How long the deletion waits for a partition that has a quorum of live nodes but no leader.
     */
    static final long LEADERLESS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AdminContext context;
    private final TableId table;
    private final Predicate<TableRecord> isHeld;
    private ReplicaDropper dropper;
    private final RouterWait routerWait;
    private final DefinitionPush definitionPush;
    private boolean committing;
    private long endingSinceNanos;
    private DeletionPhase phase = DeletionPhase.PUSHING;

    DeletionWorkflow(AdminContext context, TableRecord record, Predicate<TableRecord> isHeld) {
        Invariants.check(
                record.status() == TableStatus.DELETING,
                "the replicas of a table are dropped that was not deleted",
                record.id(),
                record.status());
        this.context = context;
        this.isHeld = isHeld;
        this.table = record.id();
        this.routerWait = new RouterWait(context, table);
        this.definitionPush = new DefinitionPush(context, record);
        this.dropper = new ReplicaDropper(context, this::replicas);
    }

    private Collection<GroupReplica> replicas() {
        return context.tables().find(table).stream()
                .flatMap(record -> record.replicas().stream())
                .toList();
    }

    @Override
    public boolean isFor(TableRecord record) {
        return record.status() == TableStatus.DELETING;
    }

    @Override
    public void dropped(GroupReplica replica) {
        if (phase == DeletionPhase.DROPPING) {
            dropper.dropped(replica);
        }
    }

    @Override
    public void defined(TableDefined answer) {
        definitionPush.defined(answer);
    }

    @Override
    public void advance() {
        if (phase == DeletionPhase.PUSHING
                && routerWait.isOver()
                && context.tables().find(table).filter(isHeld).isEmpty()) {
            phase = DeletionPhase.ENDING;
            endingSinceNanos = context.nowNanos();
        }
        if (phase == DeletionPhase.ENDING) {
            endStream();
        }
        if (phase != DeletionPhase.DROPPING) {
            return;
        }
        dropper.ask();
        if (dropper.isEnough()) {
            phase = DeletionPhase.REMOVING;
            context.changeQueue().submit(new RemovalTask(context, table));
        }
    }

    private void endStream() {
        Optional<TableRecord> record = context.tables().find(table);
        if (record.filter(TableRecord::isStreamConfirmed).isPresent()) {
            phase = DeletionPhase.DROPPING;
            dropper = new ReplicaDropper(context, this::replicas); // Its wait begins now.
            return;
        }
        definitionPush.ask();
        if (definitionPush.lacksNodes()) {
            endingSinceNanos = context.nowNanos();
        }
        boolean isLate = context.nowNanos() - endingSinceNanos >= LEADERLESS_NANOS;
        if (!committing && (definitionPush.isConfirmed() || isLate)) {
            committing = true;
            context.change(table, this::ended, () -> committing = false);
        }
    }

    private Optional<TableRecord> ended(TableRecord record) {
        return isFor(record) ? Optional.of(definitionPush.markDefined(record)) : Optional.empty();
    }
}
