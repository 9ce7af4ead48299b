package dev.stator.simulator.global;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violation;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.ConsumerProcess;
import dev.stator.simulator.cluster.RegionSetting;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Coroutine;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.workload.ApiCalls;
import dev.stator.simulator.workload.Embeddings;
import dev.stator.simulator.workload.TableCreation;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The history of a global table. Its steps run beside those of the {@link HomeRegion}, whose faults
 * come in the first or the second of them. Clients write in all regions until the third has ended.
 *
 * <pre>
 * JOIN      under faults, a table with items gets a replica, and perhaps another
 * INCIDENT  under faults, one of the {@link RegionIncident}s
 * RECOVER   no local request may fail any more, although a region may still be cut off
 * QUIET     items and settings converge, tombstones are purged, and the link repeats old writes
 * PLANT     a verification must find and repair a difference
 * CHECK     each region's table, indexes and stream are read
 * </pre>
 */
public final class GlobalHistory {
    private static final List<String> NAMES = List.of("east", "west");
    private static final long SHORT_RETENTION_MILLIS = 8_000;
    private static final long STEPS_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
    private static final long SERVING_NANOS = 3 * Script.SECOND;

    /** What happens to one of the regions, or to all. */
    public enum RegionIncident {
        /** Tombstones are purged while clients write; a third replica is added only then. */
        LATE_REPLICA(FeatureLevel.GLOBAL_TABLES),
        /** A region is cut off for longer than the streams keep their records. */
        AWAY(FeatureLevel.GLOBAL_TABLES),
        /** The operator removes a region that is cut off, and it returns. */
        REMOVED(FeatureLevel.FAILBACK),
        DELETED(FeatureLevel.GLOBAL_TABLES),
        DISASSOCIATED(FeatureLevel.GLOBAL_TABLES),
        /** A region is restored from a copy of its disks that is seconds old. */
        RECENT_COPY(FeatureLevel.FAILBACK),
        /** A region is restored from a copy that has items whose tombstones are purged. */
        OLD_COPY(FeatureLevel.GLOBAL_TABLES),
        /**
         * All clocks of a region are half a day ahead for two seconds. A whole day would expire its
         * stream.
         */
        CLOCK_JUMP(FeatureLevel.FAILBACK),
        /** Each region is asked at once to delete the replica of another. */
        CROSSED_DELETIONS(FeatureLevel.FAILBACK),
        LARGE_CALLS_LOST(FeatureLevel.FAILBACK),
        /**
         * A region is restored after its writes have reached remote regions that could not call it.
         */
        ONE_WAY_COPY(FeatureLevel.FAILBACK),
        /** A copy of a region runs beside it, with its link. */
        SECOND_CLUSTER(FeatureLevel.FAILBACK);

        /**
         * The first feature level at which the manual guarantees that regions tolerate the
         * incident.
         */
        final int level;

        RegionIncident(int level) {
            this.level = level;
        }

        boolean copiesDisks() {
            return Set.of(RECENT_COPY, OLD_COPY, ONE_WAY_COPY, SECOND_CLUSTER).contains(this);
        }
    }

    private final Simulation simulation;
    private final RegionPlan drawn;
    private final FaultPlan plan;
    private final RegionIncident incident;
    private final boolean hasVectors;
    private final SplittableRandom random;
    private final Violations violations;
    private final Script script;
    private final VersionChecker checker;
    private final LinkChecker tap;
    private final SimulatedLink link;
    private final List<Region> regions = new ArrayList<>();
    private final List<RemoteRegion> remotes = new ArrayList<>();
    private final HomeRegion home;
    private final RegionOperator operator;
    private long served;
    private boolean mayStartHomeFaults;
    private boolean haveHomeFaultsBegun;
    private boolean haveHomeFaultsEnded;
    private boolean isAtRest;

    /** Must be created before any node of the workload's cluster starts. */
    public GlobalHistory(RegionPlan drawn, Workload atHome, boolean leasesHoldAtHome) {
        this.simulation = atHome.cluster().simulation();
        this.drawn = drawn;
        this.plan = drawn.faults();
        this.hasVectors = drawn.hasVectors();
        this.incident = drawn.incident();
        this.random = simulation.split();
        this.violations = atHome.checkers().violations();
        this.script = new Script(simulation, new Coroutine(simulation), violations);
        this.checker = new VersionChecker(simulation, violations);
        this.tap = new LinkChecker(violations, checker, plan.bug());
        this.link = new SimulatedLink(simulation, plan, tap);
        NAMES.subList(0, drawn.regions() - 1).forEach(this::addRemote);
        String name = RegionSetting.ALONE.name();
        this.home = new HomeRegion(script, atHome, checker.replicaIn(name), leasesHoldAtHome);
        atHome.cluster().addConsumer(replicatorOf(name));
        regions.addAll(remotes);
        regions.add(drawn.homeIndex(), home);
        regions.forEach(link::connect);
        if (!regions.stream().allMatch(Region::leasesHold)) {
            tap.expectFindings(); // A leader without a valid lease may list old versions.
        }
        this.operator = new RegionOperator(script, tap, regions.getFirst());
        checker.setClockCheck(() -> regions.stream().anyMatch(Region::wasAClockWrong));
    }

    private void addRemote(String name) {
        long retentionMillis =
                incident == RegionIncident.AWAY
                        ? SHORT_RETENTION_MILLIS
                        : RegionSetting.ALONE.retentionMillis();
        remotes.add(
                new RemoteRegion(
                        script,
                        new RegionSetting(name, retentionMillis),
                        drawn.faultsElsewhere(),
                        checker.replicaIn(name),
                        replicatorOf(name)));
    }

    private ConsumerProcess.Wiring replicatorOf(String region) {
        return process ->
                new ReplicatorProcess(process, simulation, plan.bug())
                        .host(link.endOf(region, region, process));
    }

    /** Begins the steps, and runs the simulation until the home region's faults are due. */
    public void runUntilFaultsAtHome() {
        script.steps().start(this::runSteps);
        simulation.runUntil(() -> mayStartHomeFaults, STEPS_NANOS_MAX);
    }

    public void faultsBeginAtHome() {
        haveHomeFaultsBegun = true;
    }

    /**
     * Runs the simulation until the last step has ended. The home region's faults must have ended.
     */
    public void runToItsEnd() {
        haveHomeFaultsEnded = true;
        simulation.runUntil(() -> !script.steps().isRunning(), STEPS_NANOS_MAX);
        if (script.steps().isRunning() && !simulation.stopped()) {
            violations.add(Property.PROGRESS, "the steps of the regions do not end within an hour");
        }
    }

    /** Returns the home region's replica, once no client changes it any more. */
    public Optional<TableDescriptor> tableAtRest() {
        return isAtRest ? home.cluster().findTable(Region.TABLE) : Optional.empty();
    }

    /** Makes the table regional and ends its stream, so that the home region comes to rest. */
    public void removeOtherRegions() {
        if (isAtRest && !simulation.stopped()) {
            script.steps()
                    .start(() -> {
                        operator.removeAllBut(home);
                        script.until(
                                "the stream of the former global table is disabled",
                                () ->
                                        home.table()
                                                        .filter(table ->
                                                                table.settings().stream() != null)
                                                        .isEmpty()
                                                || home.attempt(
                                                                TableCreation.withoutStream(
                                                                        Region.TABLE))
                                                        .isPresent());
                    });
            runToItsEnd();
        }
    }

    /** Must be called at the history's end, also after a failure. */
    public void abandon() {
        script.steps().abandon();
    }

    private void runSteps() {
        simulation.note("start of %d regions, for %s".formatted(regions.size(), incident));
        remotes.forEach(RemoteRegion::start);
        if (drawn.homeLevel() < FeatureLevel.GLOBAL_TABLES) {
            awaitFaultsAtHome();
            awaitLevel(FeatureLevel.GLOBAL_TABLES);
        }
        GlobalClients clients = new GlobalClients(script, createTable().key(), hasVectors);
        clients.start(regions);
        CaughtUpChecker claims = new CaughtUpChecker(simulation, regions);
        claims.start();
        script.sleep(2 * Script.SECOND);

        boolean waitsWithLast = incident == RegionIncident.LATE_REPLICA && regions.size() > 2;
        if (drawn.hasHomeFaultsFirst()) {
            awaitFaultsAtHome();
        }
        underFaults(() ->
                regions.subList(1, regions.size() - (waitsWithLast ? 1 : 0))
                        .forEach(operator::add));
        awaitFaultsAtHome();
        awaitLevel(incident.level);
        underFaults(() -> runIncident(new FailbackIncidents(script, link, tap, clients, regions)));

        remotes.forEach(region -> region.checkers().progress().faultsStopped());
        script.sleep(ProgressChecker.RECOVERY_NANOS + SERVING_NANOS);
        script.until("the faults of the home region have ended", () -> haveHomeFaultsEnded);
        link.reconnect();
        script.sleep(SERVING_NANOS);
        clients.stop();
        regions.forEach(region -> region.cluster().splitUpTo(0));
        script.until("the clients have their answers", clients::areIdle);
        served = clients.served();

        script.untilNone(checker::difference);
        awaitSettings();
        awaitPurges();
        link.replayHeldWrites();
        script.sleep(SERVING_NANOS);
        for (Region region : regions) {
            script.until(
                    region.name + " has caught up",
                    () -> region.remotes().stream().allMatch(remote -> remote.lag().caughtUp()));
        }
        if (incident != RegionIncident.SECOND_CLUSTER
                && link.hasReportedAnyDuplicate()
                && regions.stream().allMatch(it -> it.leasesHold() && !it.isRestored())) {
            violations.add(
                    Property.REPLICAS_OF_REGIONS,
                    "a second cluster is reported, and there is none");
        }
        claims.stop();
        checkDifferenceIsRepaired(clients);
        regions.forEach(link::isolate); // No round ends any more, so the logs come to rest.
        regions.forEach(region -> new RegionChecker(script, region).check());
        script.sleep(0);
        remotes.forEach(region -> region.cluster().nodes().forEach(SimulatedNode::destroy));
        isAtRest = true;
    }

    /** A gray failure may come first, which no other fault must overlap. */
    private void awaitFaultsAtHome() {
        mayStartHomeFaults = true;
        script.until("the faults of the home region begin", () -> haveHomeFaultsBegun);
    }

    private void awaitLevel(int level) {
        script.until(
                "feature level " + level + " is in force",
                () -> home.cluster().versions().isInForce(level));
    }

    private TableDescriptor createTable() {
        Region first = regions.getFirst();
        script.sleep(Script.SECOND);
        first.change(TableCreation.expiring(Region.TABLE, true), _ -> true);
        script.until(
                "the table is ACTIVE",
                () ->
                        first.table()
                                .filter(table -> table.status() == TableStatus.ACTIVE)
                                .isPresent());
        first.change(
                new UpdateTimeToLiveRequest(Region.TABLE, true, WorkloadItems.COUNT),
                table -> table.settings().timeToLive() != null);
        if (hasVectors) {
            first.change(
                    Embeddings.indexCreation(Region.TABLE, 2),
                    table -> !table.schema().vectorIndexes().isEmpty());
        }
        first.setKeepsTable(true);
        return first.table().orElseThrow();
    }

    /** The faults end on time, also if the steps take longer. */
    private void underFaults(Runnable steps) {
        long endNanos = simulation.nowNanos() + plan.phaseNanos();
        setFaults(true);
        simulation.after(plan.phaseNanos(), () -> setFaults(false));
        steps.run();
        script.sleep(Math.max(0, endNanos - simulation.nowNanos()));
    }

    private void setFaults(boolean on) {
        simulation.note(on ? "faults begin" : "faults stop");
        remotes.forEach(region -> region.setFaults(on));
        link.setFaults(on);
    }

    // ---- Incidents

    private void runIncident(FailbackIncidents failbacks) {
        Region victim = operator.anyHolder();
        // The checkers of the home region could not follow a log that goes back.
        RemoteRegion remote = remotes.get(random.nextInt(remotes.size()));
        script.sleep(random.nextLong(1 + plan.phaseNanos() / 4));
        switch (incident) {
            case LATE_REPLICA -> {
                awaitPurges();
                if (regions.size() > 2) {
                    operator.add(regions.getLast());
                }
            }
            case AWAY -> link.isolate(victim);
            case REMOVED -> {
                link.isolate(victim);
                script.sleep(SERVING_NANOS);
                operator.remove(victim);
                script.sleep(random.nextLong(2 * SERVING_NANOS));
                link.reconnect();
                operator.reconcile(victim);
                operator.addAgain(victim);
            }
            case DELETED, DISASSOCIATED -> {
                operator.leave(victim, incident == RegionIncident.DELETED);
                script.sleep(random.nextLong(SERVING_NANOS));
                operator.addAgain(victim);
            }
            case CLOCK_JUMP -> failbacks.jumpClocks(remote);
            case CROSSED_DELETIONS -> operator.crossDeletions().forEach(operator::addAgain);
            case LARGE_CALLS_LOST -> failbacks.loseLargeCalls();
            case ONE_WAY_COPY -> failbacks.restoreBehindOneWayLink(remote);
            case SECOND_CLUSTER -> failbacks.startSecondCluster(remote, plan.bug());
            case RECENT_COPY ->
                    restore(remote, () -> script.sleep(random.nextLong(2 * SERVING_NANOS)));
            case OLD_COPY ->
                    restore(
                            remote,
                            () -> {
                                script.sleep(SERVING_NANOS);
                                awaitPurges();
                            });
        }
    }

    /** A restored region catches up, or it is reported; then the operator adds it again. */
    private void restore(RemoteRegion victim, Runnable meanwhile) {
        RemoteRegion.RegionCopy copy = victim.copy();
        meanwhile.run();
        long round = regions.stream().mapToLong(GlobalHistory::roundOf).max().orElseThrow();
        tap.expectFindings(); // It has lost writes, and may give a version to a second write.
        victim.restore(copy);
        script.until(
                victim.name + " has caught up or is reported",
                () -> roundOf(victim) > round + 1 || isRefused(victim));
        if (roundOf(victim) > round + 1) {
            simulation.happened(RareEvent.REGION_CAUGHT_UP);
            victim.replica.setMember(true);
        } else {
            simulation.happened(RareEvent.REGION_FENCED);
            script.sleep(SERVING_NANOS);
            operator.remove(victim);
            operator.addAgain(victim);
        }
    }

    private static long roundOf(Region region) {
        return region.global().map(GlobalTable::round).orElse(0L);
    }

    private static boolean isRefused(Region region) {
        return region.remotes().stream()
                .anyMatch(remote -> remote.state() == ReplicationCall.State.REFUSED);
    }

    // ---- At rest

    /** Waits for the present tombstones, except those that a wrong clock has dated far ahead. */
    private void awaitPurges() {
        long farMicros =
                TimeUnit.MILLISECONDS.toMicros(WallClock.trueMillis(simulation))
                        + TimeUnit.MINUTES.toMicros(1);
        Map<Region, List<RegionLog.Row>> present = new HashMap<>();
        operator.holders()
                .forEach(region -> present.put(region, region.replica.log().tombstones()));
        for (Region region : operator.holders()) {
            script.untilNone(() ->
                    region.replica.log().tombstones().stream()
                            .filter(row ->
                                    row.version().micros() < farMicros
                                            && present.getOrDefault(region, List.of())
                                                    .contains(row))
                            .findFirst()
                            .map(row -> "%s never purges %s".formatted(region.name, row)));
        }
        simulation.note("the tombstones are purged");
    }

    /** The settings must become equal by themselves, and a last change must reach all regions. */
    private void awaitSettings() {
        script.untilNone(this::differentSettings);
        long units = random.nextLong(20_000, 30_000);
        operator.anyHolder().ask(GlobalClients.writeLimit(units), ApiResponse.class);
        for (Region region : regions) {
            script.until(
                    region.name + " has the last change of a setting",
                    () ->
                            region.table()
                                    .map(GlobalHistory::writeLimitOf)
                                    .equals(Optional.of(units)));
        }
    }

    private Optional<String> differentSettings() {
        List<Optional<String>> settings =
                regions.stream()
                        .map(region -> region.table().map(GlobalHistory::sharedOf))
                        .toList();
        return settings.stream().distinct().count() > 1
                ? Optional.of(
                        "the shared settings differ: "
                                + Descriptions.list(settings, shared -> shared.orElse("no table")))
                : Optional.empty();
    }

    private static String sharedOf(TableDescriptor table) {
        return "%s, expiry %s, %s write units, indexes %s"
                .formatted(
                        table.status(),
                        GlobalClients.expires(table),
                        writeLimitOf(table),
                        table.schema().globalIndexes().stream()
                                .map(index -> index.name() + " " + index.state().status())
                                .sorted()
                                .toList());
    }

    private static @Nullable Long writeLimitOf(TableDescriptor table) {
        return table.settings().billing().throughput().limits().writeUnits();
    }

    /** The other regions lose a write, or one of them gets other attributes for its version. */
    private void checkDifferenceIsRepaired(GlobalClients clients) {
        Region origin = operator.anyHolder();
        ItemKey key = new ItemKey(Region.TABLE, "planted", "row");
        PlacementKey placement = clients.placementOf(key);
        boolean isLost = random.nextBoolean();
        simulation.note("a write of " + origin.name + (isLost ? " is lost" : " is altered"));
        tap.expectFindings();
        tap.lose(Optional.of(placement).filter(_ -> isLost));
        ApiCalls.Write write = clients.put(key, OptionalLong.empty());
        var _ = clients.sending(origin, write);
        origin.ask(ApiCalls.write(write, ReturnValue.NONE, 0), ApiResponse.class);
        if (!isLost) {
            script.untilNone(checker::difference);
            alter(origin, Objects.requireNonNull(origin.replica.log().rows.get(placement)));
        }
        origin.ask(
                new OperatorRequest(
                        Operation.VERIFY_REPLICATION,
                        new ReplicationCall.VerifyReplication(ClientCall.ACCOUNT, Region.TABLE)),
                ApiResponse.class);
        script.until(
                "the planted difference is reported",
                () ->
                        origin.remotes().stream()
                                .flatMap(remote -> remote.findings().stream())
                                .anyMatch(finding -> finding.key().contains(key.partition())));
        tap.lose(Optional.empty());
        script.untilNone(checker::difference);
        if (origin.replica.log().items().stream()
                .noneMatch(item -> WorkloadItems.writeId(item) == write.id())) {
            violations.add(Property.FINDINGS, "the planted row has replaced the right one");
        }
        simulation.happened(RareEvent.DIFFERENCE_HEALED);
    }

    private void alter(Region origin, RegionLog.Row row) {
        Region other = regions.get((regions.indexOf(origin) + 1) % regions.size());
        GlobalTable global = origin.global().orElseThrow();
        Optional<Item> wrong =
                row.item()
                        .map(item ->
                                WorkloadItems.item(
                                        WorkloadItems.key(Region.TABLE, item),
                                        WorkloadItems.image(item),
                                        -1,
                                        0));
        checker.allow(new RegionLog.Row(row.key(), row.version(), wrong));
        RemoteCall.Target target =
                new RemoteCall.Target(
                        ClientCall.ACCOUNT,
                        Region.TABLE,
                        global.own().id(),
                        global.replicaIn(other.name).orElseThrow().id());
        other.ask(
                new RemoteRequest(
                        origin.name,
                        new RemoteCall.ApplyWrites(
                                target,
                                global.round() + 1,
                                List.of(new VersionedItem(row.key(), row.version(), wrong, 0)),
                                true,
                                Optional.of(0L))),
                ApiResponse.class);
    }

    // ---- For the verdict

    public List<Violation> violationsElsewhere() {
        return remotes.stream()
                .flatMap(region -> region.checkers().violations().found().stream())
                .toList();
    }

    public Map<Fault, Long> faultsElsewhere() {
        Map<Fault, Long> all = new EnumMap<>(Fault.class);
        remotes.stream()
                .flatMap(region -> region.faults().stream())
                .forEach(counts ->
                        counts.forEach((kind, count) -> all.merge(kind, count, Long::sum)));
        return all;
    }

    public String summary() {
        return "regions    %d, with the incident %s: %d requests served, %d versions, %d calls between regions, %d tombstones purged"
                .formatted(
                        regions.size(),
                        incident,
                        served,
                        checker.versions(),
                        link.calls(),
                        simulation.events().times(RareEvent.TOMBSTONE_PURGED));
    }
}
