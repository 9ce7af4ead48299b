package dev.stator.api.rules;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.GlobalTable.FormerReplicas;
import dev.stator.model.table.GlobalTable.Removal;
import dev.stator.model.table.GlobalTable.Replica;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.globaltables.ReplicaChange;
import java.util.List;

/**
 * Records in a table's descriptor that an operator has removed one of its regions. The remaining
 * regions and the removed one all keep such a record.
 */
final class ReplicaRemovals {
    private ReplicaRemovals() {}

    /**
     * Removes a lost replica. If only the local replica remains, its pending deletion is cancelled,
     * because that was not meant to delete the last copy.
     */
    static TableDescriptor ofLost(
            TableDescriptor table, ReplicaChange.RemoveLost lost, long nowMillis) {
        GlobalTable global = globalOf(table);
        Replica remote = global.replicaWith(lost.replicaId()).orElse(null);
        if (remote == null) {
            return table;
        }
        TableDescriptor recorded =
                withRemoval(
                        table,
                        removalOf(remote, global, nowMillis)
                                .withRoundBeganMillis(lost.roundBeganMillis())
                                .withArrivedUpToMillis(lost.arrivedUpToMillis()));
        return ReplicaChanges.removed(
                global.remotes().size() == 1 ? cancelDeletion(recorded) : recorded, remote.id());
    }

    private static TableDescriptor cancelDeletion(TableDescriptor table) {
        Replica own = globalOf(table).own();
        return own.status() == GlobalTable.Status.DELETING
                ? ReplicaChanges.withStatus(table, own.id(), GlobalTable.Status.ACTIVE)
                        .withStatus(TableStatus.UPDATING)
                : table;
    }

    /**
     * Applies a removal that another region reports. If that makes the table regional, its pending
     * deletion is cancelled, because it may have writes that no other replica has.
     */
    static TableDescriptor followed(
            TableDescriptor table, ReplicaChange.FollowRemoval removal, long nowMillis) {
        GlobalTable global = table.settings().global();
        if (global != null && global.hasDeliveredWrites()) {
            return ReplicaChanges.removed(table, removal.replicaId());
        }
        boolean ends =
                global != null
                        && global.replicaWith(removal.replicaId())
                                .filter(it ->
                                        it.equals(global.own()) || global.remotes().size() == 1)
                                .isPresent();
        TableDescriptor recorded = ends ? cancelDeletion(table) : table;
        for (Replica remote : global == null ? List.<Replica>of() : global.remotes()) {
            if (removal.replicaId().equals(remote.id())
                    || removal.replicaId().equals(ReplicaChanges.idOf(table))) {
                recorded = withRemoval(recorded, removalOf(remote, globalOf(table), nowMillis));
            }
        }
        TableDescriptor rest = ReplicaChanges.removed(recorded, removal.replicaId());
        if (rest.settings().global() != null) {
            return rest;
        }
        FormerReplicas former = rest.settings().former();
        return with(
                rest,
                former.withEndedBy(removal.region())
                        .withRemovals(
                                former.removals().stream()
                                        .map(it -> it.withHasEndedHere(true))
                                        .toList()));
    }

    /**
     * Copies a remote region's record of a removal. A replica that left in an orderly way has no
     * such record.
     */
    static TableDescriptor learned(
            TableDescriptor table, Replica gone, TableDescriptor remote, long nowMillis) {
        return remote.settings()
                .former()
                .removalOf(gone.region())
                .filter(theirs -> theirs.id().equals(gone.id()))
                .map(theirs ->
                        withRemoval(
                                table,
                                removalOf(gone, globalOf(table), nowMillis)
                                        .withRoundBeganMillis(theirs.roundBeganMillis())
                                        .withArrivedUpToMillis(theirs.arrivedUpToMillis())))
                .orElse(table);
    }

    /**
     * Stops keeping versions for a removed replica. If its region has a new replica, the record is
     * dropped too: the old table has been deleted there, so nothing is left to fetch.
     */
    static TableDescriptor released(TableDescriptor table, String id) {
        GlobalTable global = table.settings().global();
        FormerReplicas former = table.settings().former();
        return former.removals().stream()
                .filter(removal -> removal.id().equals(id))
                .findFirst()
                .map(removal ->
                        global != null && global.replicaIn(removal.region()).isPresent()
                                ? former.withoutRemovalOf(removal.region())
                                : former.with(removal.withKeepsVersions(false)))
                .map(next -> with(table, next))
                .orElse(table);
    }

    /**
     * Records that an operator has accepted the removal. If that opens an incomplete table, it is
     * UPDATING until all routers serve it.
     */
    static TableDescriptor accepted(TableDescriptor table, boolean opens, long nowMillis) {
        FormerReplicas former = table.settings().former().withEndedBy("");
        if (!former.isIncomplete() || table.status() == TableStatus.DELETING) {
            return with(table, former);
        }
        if (!opens) {
            throw ApiException.validation(
                    "The table "
                            + table.name()
                            + " lost its other regions while it was being filled, and may lack items. Delete it, or open it as it is with --incomplete");
        }
        return with(table, former.withIsIncomplete(false).withSeededMillis(nowMillis))
                .withStatus(TableStatus.UPDATING);
    }

    private static Removal removalOf(Replica remote, GlobalTable own, long nowMillis) {
        return new Removal(
                remote.region(),
                remote.id(),
                own.region(),
                own.own().id(),
                own.round(),
                nowMillis,
                0,
                nowMillis,
                true,
                false);
    }

    private static TableDescriptor withRemoval(TableDescriptor table, Removal removal) {
        return with(table, table.settings().former().with(removal));
    }

    private static TableDescriptor with(TableDescriptor table, FormerReplicas former) {
        return table.withSettings(table.settings().withFormer(former));
    }
}
