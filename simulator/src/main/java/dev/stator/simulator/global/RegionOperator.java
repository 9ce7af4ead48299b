package dev.stator.simulator.global;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.model.admin.RegionCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.engine.Coroutine;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Adds and removes replicas. Each method retries its request until all regions show the result. */
final class RegionOperator {
    /** No call arrives later than this. */
    private static final long LATE_CALL_NANOS = 25 * Script.SECOND;

    private final Script script;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final LinkChecker tap;

    /** The regions whose table is a replica, or the one that has it alone. */
    private final List<Region> holders = new ArrayList<>();

    /** The region whose operator has last removed another. */
    private Region remover;

    RegionOperator(Script script, LinkChecker tap, Region first) {
        remover = first;
        this.script = script;
        this.simulation = script.simulation();
        this.random = simulation.split();
        this.tap = tap;
        holders.add(first);
    }

    List<Region> holders() {
        return List.copyOf(holders);
    }

    Region anyHolder() {
        return holders.get(random.nextInt(holders.size()));
    }

    /** Sends a request until the condition holds. */
    private void retryUntil(Region region, ApiRequest request, BooleanSupplier isDone) {
        script.until(
                region.name + " has carried out " + request.operation().wireName(),
                () -> isDone.getAsBoolean() || region.attempt(request).isPresent());
    }

    static ApiRequest update(ReplicaUpdate.Kind kind, Region region) {
        return GlobalClients.update(
                ThroughputSettings.NONE,
                TableOptions.NONE,
                List.of(new ReplicaUpdate(kind, region.name)));
    }

    private static boolean hasReplicaIn(Region region, Region other) {
        return region.global().flatMap(global -> global.replicaIn(other.name)).isPresent();
    }

    void add(Region added) {
        Region asked = anyHolder();
        simulation.note("%s is asked for a replica in %s".formatted(asked.name, added.name));
        retryUntil(
                asked, update(ReplicaUpdate.Kind.CREATE, added), () -> hasReplicaIn(asked, added));
        holders.add(added);
        for (Region region : holders) {
            script.until(
                    region.name + " has an ACTIVE replica in " + added.name,
                    () ->
                            region.global()
                                    .filter(global ->
                                            global.areAllActive()
                                                    && global.replicas().size() == holders.size())
                                    .isPresent());
        }
        simulation.note("the replica in " + added.name + " is ACTIVE");
        simulation.happened(RareEvent.REPLICA_ADDED);
        holders.forEach(region -> region.replica.setMember(true));
        added.setKeepsTable(true);
    }

    private void release(Region leaving) {
        holders.remove(leaving);
        leaving.replica.setMember(false);
        if (holders.size() == 1) {
            holders.getFirst().replica.setMember(false);
        }
    }

    private void awaitGone(Region gone) {
        holders.forEach(region ->
                script.until(
                        region.name + " has no replica in " + gone.name,
                        () -> !hasReplicaIn(region, gone)));
    }

    /** Has a replica leave gracefully: the others must get all that it has acknowledged. */
    void leave(Region leaving, boolean deletes) {
        simulation.note(leaving.name + (deletes ? " is to be deleted" : " is to be disassociated"));
        release(leaving);
        leaving.setKeepsTable(!deletes);
        BooleanSupplier isLeaving =
                () ->
                        leaving.global()
                                .map(global -> global.own().status().isLeaving())
                                .orElse(true);
        if (!deletes) {
            TableOptions unprotected =
                    new TableOptions(
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Map.of(
                                    "DisassociationProtectionEnabled",
                                    new TableChange.DisassociationProtection(false)));
            retryUntil(
                    leaving,
                    GlobalClients.update(ThroughputSettings.NONE, unprotected, List.of()),
                    () -> false);
            retryUntil(leaving, update(ReplicaUpdate.Kind.DISASSOCIATE, leaving), isLeaving);
        } else if (random.nextBoolean()) {
            retryUntil(leaving, new DeleteTableRequest(Region.TABLE), isLeaving);
        } else {
            retryUntil(anyHolder(), update(ReplicaUpdate.Kind.DELETE, leaving), isLeaving);
        }
        long askedMillis = WallClock.trueMillis(simulation);
        awaitGone(leaving);
        if (leaving.leasesHold()) {
            holders.forEach(region ->
                    leaving.replica.checkArrived(region.replica, region.name, askedMillis));
        }
        script.until(
                leaving.name + " has left",
                () -> deletes ? leaving.table().isEmpty() : leaving.global().isEmpty());
        simulation.happened(RareEvent.REPLICA_LEFT);
    }

    /** Removes a region for good, by a call in one of the others. */
    void remove(Region lost) {
        release(lost);
        remove(lost, anyHolder());
    }

    /** The other regions are gone, and cannot be asked. */
    void removeAllBut(Region survivor) {
        List<Region> lost = holders.stream().filter(region -> !region.equals(survivor)).toList();
        lost.forEach(this::release);
        lost.forEach(region -> remove(region, survivor));
    }

    private void remove(Region lost, Region asked) {
        remover = asked;
        simulation.note("the operator removes %s in %s".formatted(lost.name, asked.name));
        retryUntil(
                asked,
                new OperatorRequest(
                        Operation.REMOVE_REGION,
                        new RegionCall.RemoveRegion(lost.name, true, Optional.empty())),
                () -> false);
        awaitGone(lost);
        simulation.happened(RareEvent.REGION_REMOVED);
    }

    /**
     * Applies what only a removed region has. The others must then have all its rows, or later
     * ones.
     */
    void reconcile(Region removed) {
        List<RegionLog.Row> rows =
                removed.replica.log().rows.values().stream()
                        .filter(row -> !removed.replica.log().purged.contains(row.key()))
                        .toList();
        Region asked = remover;
        Optional<String> next = Optional.empty();
        tap.reconciling(Optional.of(new LinkChecker.Reconciliation(asked, removed)));
        do {
            var call =
                    new RegionCall.ReconcileRegion(
                            removed.name, ClientCall.ACCOUNT, Region.TABLE, true, next);
            var page =
                    (RegionCall.MissingWrites)
                            asked.ask(
                                            new OperatorRequest(Operation.RECONCILE_REGION, call),
                                            OperatorResponse.class)
                                    .answer();
            for (RegionCall.MissingWrite write : page.writes()) {
                if (write.outcome() == RegionCall.Outcome.UNDECIDED) {
                    script.violations()
                            .add(
                                    Property.ARRIVALS,
                                    "reconciling cannot decide the %s of key %s"
                                            .formatted(
                                                    write.deleted() ? "delete" : "write",
                                                    String.join("/", write.key().values())));
                }
                simulation.happened(RareEvent.WRITES_RECONCILED);
            }
            next = page.next();
        } while (next.isPresent());
        tap.reconciling(Optional.empty());
        // The region goes on writing, and may have replaced a row by one that changes nothing here.
        List<RegionLog.Row> unchanged =
                rows.stream()
                        .filter(row -> row.equals(removed.replica.log().rows.get(row.key())))
                        .toList();
        if (asked.leasesHold() && removed.leasesHold()) {
            asked.replica
                    .firstLacking(unchanged)
                    .ifPresent(row ->
                            script.violations()
                                    .add(
                                            Property.ARRIVALS,
                                            "%s lacks %s after reconciling"
                                                    .formatted(asked.name, row)));
        }
    }

    /**
     * Each region asks to delete the next one's replica, all at once. Returns those that have gone.
     */
    List<Region> crossDeletions() {
        List<Region> all = holders();
        simulation.note("each region is asked to delete the replica of the next");
        for (Region region : all) {
            region.replica.setMember(false);
            region.setKeepsTable(false);
        }
        List<Region> gone = new ArrayList<>();
        script.until(
                "a replica is deleted",
                () -> {
                    for (int i = 0; i < all.size(); i++) {
                        all.get(i)
                                .send(
                                        update(
                                                ReplicaUpdate.Kind.DELETE,
                                                all.get((i + 1) % all.size())),
                                        _ -> {},
                                        error -> {
                                            if (error instanceof ApiError.ResourceInUse) {
                                                simulation.happened(RareEvent.DELETIONS_CROSSED);
                                            }
                                        });
                    }
                    script.sleep(LATE_CALL_NANOS);
                    all.stream().filter(RegionOperator::isDeleted).forEach(gone::add);
                    return !gone.isEmpty();
                });
        if (gone.size() == all.size()) {
            script.violations()
                    .add(
                            Property.REPLICAS_OF_REGIONS,
                            "no replica is left, and nobody has deleted the table");
            throw new Coroutine.StoppedException();
        }
        holders.removeAll(gone);
        holders.forEach(region -> region.setKeepsTable(true));
        gone.forEach(this::awaitGone);
        return gone;
    }

    private static boolean isDeleted(Region region) {
        return region.table()
                .map(table -> table.effectiveStatus() == TableStatus.DELETING)
                .orElse(true);
    }

    /** Gives a region that has left a new replica, in place of the table that it may have kept. */
    void addAgain(Region region) {
        script.until(region.name + " is regional", () -> region.global().isEmpty());
        if (region.keepsTable() && region.table().isEmpty()) {
            script.violations()
                    .add(Property.REPLICAS_OF_REGIONS, region.name + " has lost its table");
        }
        region.setKeepsTable(false);
        retryUntil(region, new DeleteTableRequest(Region.TABLE), () -> region.table().isEmpty());
        script.until(region.name + " has no table", () -> region.table().isEmpty());
        region.replica.replaceLog(region.replica.log().successor());
        tap.forget(region);
        add(region);
    }
}
