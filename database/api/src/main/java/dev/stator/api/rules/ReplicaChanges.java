package dev.stator.api.rules;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.GlobalTable.Replica;
import dev.stator.model.table.GlobalTable.Status;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.globaltables.ReplicaChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Applies a {@link ReplicaChange} to a table's descriptor. Three rules keep a region with stale
 * state from harming another:
 *
 * <ul>
 *   <li>Only the first replica adds replicas and changes shared settings. The others follow a
 *       higher generation, never a lower one.
 *   <li>Any replica removes replicas, and a removed id never returns. So removals commute.
 *   <li>A replica's status changes only in its own region. No descriptor makes it delete its table.
 * </ul>
 *
 * <p>Capacity is the exception: any replica may change it, and all take the latest change.
 */
public final class ReplicaChanges {
    private ReplicaChanges() {}

    /**
     * Returns the table after the change.
     *
     * @param replicaId the id of the local replica; empty if the table is regional
     * @param level the feature level in force
     * @throws ApiException if the change is refused
     */
    public static TableDescriptor apply(
            TableDescriptor table,
            String replicaId,
            ReplicaChange change,
            long nowMillis,
            int level) {
        boolean mayBeRegional =
                change instanceof ReplicaChange.Decide
                        || change instanceof ReplicaChange.FollowRemoval
                        || change instanceof ReplicaChange.Release
                        || change instanceof ReplicaChange.AcceptRemoval;
        if (change instanceof ReplicaChange.Decide && !idOf(table).equals(replicaId)) {
            throw ReplicaRules.changing(table);
        }
        if (table.isRestoring()
                || !idOf(table).equals(replicaId)
                || (table.settings().global() == null && !mayBeRegional)) {
            throw new ApiException(
                    new ApiError.ResourceNotFound(Messages.tableNotFound(table.name())));
        }
        return SharedTables.atLevel(changed(table, change, nowMillis, level), level);
    }

    private static TableDescriptor changed(
            TableDescriptor table, ReplicaChange change, long nowMillis, int level) {
        return switch (change) {
            case ReplicaChange.Decide decide -> ReplicaDecisions.decided(table, decide, nowMillis);
            case ReplicaChange.Delete _ -> leaving(table, Status.DELETING);
            case ReplicaChange.Disassociate _ -> leaving(table, Status.DISASSOCIATING);
            case ReplicaChange.SetStatus(String id, Status status) ->
                    statusChanged(table, id, status, nowMillis);
            case ReplicaChange.Remove(String id) -> removed(table, id);
            case ReplicaChange.Learn(var remote) ->
                    learned(
                            table,
                            SharedTables.atLevel(SharedTables.checked(remote), level),
                            nowMillis);
            case ReplicaChange.Follow(var remote) ->
                    followed(
                            table,
                            SharedTables.atLevel(SharedTables.checked(remote), level),
                            nowMillis);
            case ReplicaChange.RaiseRound(long round) ->
                    with(
                            table,
                            globalOf(table).withRound(Math.max(round, globalOf(table).round())));
            case ReplicaChange.StoreIntent storeIntent -> withIntent(table, storeIntent);
            case ReplicaChange.DeleteFor delete -> deletedFor(table, delete);
            case ReplicaChange.RecordObservation(
                            String id,
                            long reached,
                            GlobalTable.Fault fault) ->
                    with(
                            table,
                            globalOf(table)
                                    .withEach(it ->
                                            it.id().equals(id)
                                                    ? it.withReachedGeneration(reached)
                                                            .withFault(fault)
                                                    : it));
            case ReplicaChange.ChangeAlone(var capacity) ->
                    ReplicaDecisions.changedAlone(table, capacity, nowMillis);
            case ReplicaChange.RemoveLost lost -> ReplicaRemovals.ofLost(table, lost, nowMillis);
            case ReplicaChange.FollowRemoval removal ->
                    ReplicaRemovals.followed(table, removal, nowMillis);
            case ReplicaChange.Release(String id) -> ReplicaRemovals.released(table, id);
            case ReplicaChange.AcceptRemoval(boolean opens) ->
                    ReplicaRemovals.accepted(table, opens, nowMillis);
        };
    }

    /** Returns the id of the table's own replica; empty if it is regional. */
    public static String idOf(TableDescriptor table) {
        GlobalTable global = table.settings().global();
        return global == null ? "" : global.own().id();
    }

    public static TableDescriptor with(TableDescriptor table, GlobalTable global) {
        return table.withSettings(table.settings().withGlobal(global));
    }

    private static TableDescriptor withIntent(
            TableDescriptor table, ReplicaChange.StoreIntent storeIntent) {
        GlobalTable global = globalOf(table);
        boolean isLeaving = global.own().status().isLeaving();
        if (isLeaving != storeIntent.digest().equals(GlobalTable.Intent.LEAVING)) {
            throw ReplicaRules.changing(table);
        }
        long number =
                isLeaving
                        ? intentNumberOf(global)
                        : Math.max(storeIntent.number(), intentNumberOf(global) + 1);
        return with(table, global.withIntent(new GlobalTable.Intent(number, storeIntent.digest())));
    }

    public static long intentNumberOf(GlobalTable global) {
        return Objects.requireNonNullElse(global.intent(), GlobalTable.Intent.NONE).number();
    }

    /**
     * Starts deleting the local replica on another region's request. If replicas try to delete each
     * other, the one with the highest intent number survives.
     */
    private static TableDescriptor deletedFor(
            TableDescriptor table, ReplicaChange.DeleteFor delete) {
        GlobalTable global = globalOf(table);
        int order = Long.compare(delete.intentNumber(), intentNumberOf(global));
        if (order < 0 || (order == 0 && delete.region().compareTo(global.region()) < 0)) {
            throw ReplicaRules.changing(table);
        }
        return leaving(table, Status.DELETING);
    }

    /** Marks the local replica as leaving. The table is UPDATING until all routers know that. */
    private static TableDescriptor leaving(TableDescriptor table, Status status) {
        GlobalTable global = globalOf(table);
        if (status == Status.DISASSOCIATING) {
            if (global.disassociationProtection()) {
                throw Refusal.invalid(
                        "The replica is protected against disassociation. Set DisassociationProtectionEnabled to false first");
            }
            ReplicaDecisions.checkNotUpdating(table);
        }
        if (global.own().status() != Status.ACTIVE || global.hasReplicaThatIs(Status.CREATING)) {
            throw ReplicaRules.changing(table);
        }
        return withStatus(table, idOf(table), status).withStatus(TableStatus.UPDATING);
    }

    private static TableDescriptor statusChanged(
            TableDescriptor table, String id, Status status, long nowMillis) {
        if (!id.equals(idOf(table))) {
            return status == Status.CREATING ? table : withStatus(table, id, status);
        }
        boolean opens =
                status == Status.ACTIVE
                        && table.isBeingFilled()
                        && table.status() == TableStatus.ACTIVE;
        if (!opens) {
            return table;
        }
        TableSettings seeded =
                table.settings().withFormer(table.settings().former().withSeededMillis(nowMillis));
        return withStatus(table.withSettings(seeded), id, status).withStatus(TableStatus.UPDATING);
    }

    static TableDescriptor withStatus(TableDescriptor table, String id, Status status) {
        return with(
                table,
                globalOf(table)
                        .withEach(replica ->
                                replica.id().equals(id) ? replica.withStatus(status) : replica));
    }

    static TableDescriptor removed(TableDescriptor table, String id) {
        GlobalTable global = table.settings().global();
        if (global == null || global.replicaWith(id).isEmpty()) {
            return table;
        }
        if (id.equals(idOf(table))) {
            TableSettings regional = withFormerReplica(table, id).withGlobal(null);
            return table.withSettings(
                            regional.withFormer(
                                    regional.former().withIsIncomplete(table.isNewReplica())))
                    .withStatus(
                            global.own().status() == Status.DELETING
                                    ? TableStatus.DELETING
                                    : table.status());
        }
        TableDescriptor rest = without(table, id);
        return globalOf(rest).remotes().isEmpty() ? removed(rest, idOf(rest)) : rest;
    }

    private static TableSettings withFormerReplica(TableDescriptor table, String id) {
        return table.settings()
                .withFormer(table.settings().former().with(id, globalOf(table).round()));
    }

    private static TableDescriptor without(TableDescriptor table, String id) {
        GlobalTable global = globalOf(table);
        List<Replica> rest =
                global.replicas().stream().filter(replica -> !replica.id().equals(id)).toList();
        return table.withSettings(
                withFormerReplica(table, id).withGlobal(global.withReplicas(rest)));
    }

    private static boolean isRemote(TableDescriptor table, TableDescriptor remote) {
        GlobalTable global = table.settings().global();
        return global != null
                && !idOf(remote).equals(idOf(table))
                && global.replicaWith(idOf(remote)).isPresent();
    }

    private static TableDescriptor learned(
            TableDescriptor table, TableDescriptor remote, long nowMillis) {
        if (!isRemote(table, remote)) {
            return table;
        }
        TableDescriptor learned = table;
        for (Replica known : globalOf(table).remotes()) {
            if (!known.id().equals(idOf(remote))
                    && remote.settings().former().ids().contains(known.id())) {
                learned =
                        without(
                                ReplicaRemovals.learned(learned, known, remote, nowMillis),
                                known.id());
            }
        }
        if (globalOf(remote).generation() >= globalOf(table).generation()) {
            for (Replica reported : globalOf(remote).remotes()) {
                learned = added(learned, reported);
            }
        }
        return learned;
    }

    private static TableDescriptor added(TableDescriptor table, Replica replica) {
        GlobalTable global = globalOf(table);
        if (global.replicaIn(replica.region()).isPresent()
                || global.replicaWith(replica.id()).isPresent()
                || table.settings().former().ids().contains(replica.id())
                || global.replicas().size() >= GlobalTable.REPLICAS_MAX) {
            return table;
        }
        List<Replica> replicas = new ArrayList<>(global.replicas());
        replicas.add(replica.withOverrides(ReplicaOverrides.NONE));
        return with(table, global.withReplicas(replicas));
    }

    /**
     * Takes one step towards a remote replica's shared settings. The last step adopts its
     * generation. The round is never copied.
     */
    private static TableDescriptor followed(
            TableDescriptor before, TableDescriptor remote, long nowMillis) {
        TableDescriptor table = learned(before, remote, nowMillis);
        GlobalTable own = globalOf(table);
        GlobalTable theirs = globalOf(remote);
        boolean isFirst = own.replicas().getFirst().id().equals(idOf(remote));
        boolean leads =
                theirs.generation() > own.generation()
                        || (theirs.generation() == own.generation() && isFirst);
        if ((!leads && theirs.capacityMillis() <= own.capacityMillis())
                || !isRemote(table, remote)
                || own.own().status() == Status.DELETING
                || table.status() == TableStatus.CREATING) {
            return table;
        }
        if (!leads
                && !table.schema().vectorIndexes().isEmpty()
                && remote.settings().billing().mode() == BillingMode.PROVISIONED) {
            // A vector index needs on-demand capacity, so that becomes the latest change.
            return with(table, own.withCapacityMillis(theirs.capacityMillis() + 1));
        }
        // A region below the feature level of failback does not timestamp its decisions.
        boolean lacksTimestamp = theirs.intent() == null && theirs.generation() > own.generation();
        SharedSettings.Source source =
                new SharedSettings.Source(
                        leads ? remote : table,
                        theirs.capacityMillis() >= own.capacityMillis() || lacksTimestamp
                                ? remote
                                : table);
        GlobalTable leader = globalOf(source.settings());
        GlobalTable ofCapacity = globalOf(source.capacity());
        TableDescriptor next =
                SharedSettings.next(
                        with(table, arrangedAs(own, leader, ofCapacity)), source, nowMillis);
        return SharedSettings.hasConverged(next, source, nowMillis)
                ? with(
                        next,
                        globalOf(next)
                                .withGeneration(leader.generation())
                                .withCapacityMillis(
                                        Math.max(own.capacityMillis(), theirs.capacityMillis())))
                : next;
    }

    /** Returns the replicas with the order and the overrides that a remote region knows. */
    private static GlobalTable arrangedAs(
            GlobalTable own, GlobalTable theirs, GlobalTable ofCapacity) {
        List<String> order = theirs.replicas().stream().map(Replica::id).toList();
        List<Replica> replicas = new ArrayList<>(own.replicas());
        replicas.sort(
                Comparator.comparingInt(replica ->
                        order.contains(replica.id()) ? order.indexOf(replica.id()) : order.size()));
        return own.withReplicas(replicas)
                .withEach(replica ->
                        replica.withOverrides(
                                overridesOf(replica, theirs)
                                        .withReads(
                                                overridesOf(
                                                                replica,
                                                                ofCapacity
                                                                                .replicaWith(
                                                                                        replica
                                                                                                .id())
                                                                                .isPresent()
                                                                        ? ofCapacity
                                                                        : theirs)
                                                        .reads())));
    }

    private static ReplicaOverrides overridesOf(Replica replica, GlobalTable known) {
        return known.replicaWith(replica.id())
                .map(Replica::overrides)
                .orElse(ReplicaOverrides.NONE);
    }
}
