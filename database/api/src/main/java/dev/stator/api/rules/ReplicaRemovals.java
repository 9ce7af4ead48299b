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

/** What a table remembers when an operator has removed one of its regions, on either side. */
final class ReplicaRemovals {
    private ReplicaRemovals() {}

    /** A deletion was meant for one replica, so the last one stays. */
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
     * A removed replica that was being deleted stays, since it may have writes that no other has.
     */
    static TableDescriptor followed(
            TableDescriptor table, ReplicaChange.FollowRemoval removal, long nowMillis) {
        GlobalTable global = table.settings().global();
        if (global != null && global.hasHandedOver()) {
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

    /** Notes the removal of a replica, unless the peer that tells of its end has seen it leave. */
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

    /** A region that has a new replica has deleted the removed one, so nothing is left to fetch. */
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

    /** An opened table is UPDATING until all routers serve it. */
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
