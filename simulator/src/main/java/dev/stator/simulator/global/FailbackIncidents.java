package dev.stator.simulator.global;

import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.history.ItemKey;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.ApiCalls;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The incidents in which a region seems healthy, but has wrong clocks or a faulty link, or is a
 * copy.
 */
record FailbackIncidents(
        Script script,
        SimulatedLink link,
        LinkChecker tap,
        GlobalClients clients,
        List<Region> regions) {
    private static final long PAUSE_NANOS = 5 * Script.SECOND;

    /** More than the clocks of two regions differ while they are right. */
    private static final long LATER_NANOS =
            TimeUnit.MILLISECONDS.toNanos(2 * WallClock.SKEW_MILLIS_MAX);

    /** A poll fits, and no write does. */
    private static final int SMALL_CALL_BYTES = 90;

    private static final int KEYS = 8;

    private List<Region> others(Region region) {
        return regions.stream().filter(other -> !other.equals(region)).toList();
    }

    /** Once the clocks are right again, a later write must beat the region's own. */
    void jumpClocks(RemoteRegion victim) {
        victim.setClockErrors(TimeUnit.HOURS.toMillis(12));
        script.sleep(2 * Script.SECOND);
        victim.setClockErrors(0);
        script.sleep(PAUSE_NANOS);
        link.isolate(victim);
        write(victim, "jumped");
        script.sleep(LATER_NANOS);
        Region later = others(victim).getFirst();
        List<RegionLog.Row> rows = write(later, "jumped");
        link.reconnect();
        script.untilNone(() ->
                victim.replica.firstLacking(rows).map(row -> victim.name + " never gets " + row));
        rows.stream()
                .filter(row -> !row.equals(victim.replica.log().rows.get(row.key())))
                .findFirst()
                .ifPresent(row ->
                        script.violations()
                                .add(
                                        Property.VERSIONS,
                                        "an older write of %s beats %s"
                                                .formatted(victim.name, row)));
    }

    /** Puts items that no other client writes, and returns their rows. */
    private List<RegionLog.Row> write(Region region, String prefix) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> {
                    ItemKey key = new ItemKey(Region.TABLE, prefix + i, "row");
                    script.until(
                            region.name + " takes a write",
                            () -> {
                                ApiCalls.Write write = clients.put(key, OptionalLong.empty());
                                var _ = clients.sending(region, write);
                                return region.attempt(ApiCalls.write(write, ReturnValue.NONE, 0))
                                        .isPresent();
                            });
                    script.sleep(Script.SECOND / 10);
                    return Objects.requireNonNull(
                            region.replica.log().rows.get(clients.placementOf(key)));
                })
                .toList();
    }

    /** Polls pass and writes do not, so each region must find itself stale. */
    void loseLargeCalls() {
        link.loseCallsAbove(SMALL_CALL_BYTES);
        regions.forEach(region -> write(region, "lost in " + region.name));
        for (Region region : regions) {
            script.until(
                    region.name + " says that it has not caught up",
                    () -> region.remotes().stream().noneMatch(remote -> remote.lag().caughtUp()));
        }
        link.reconnect();
    }

    /** The region loses writes that it has sent while no remote region could call it. */
    void restoreBehindOneWayLink(RemoteRegion victim) {
        others(victim).forEach(other -> link.block(other, victim));
        script.sleep(ProgressChecker.RECOVERY_NANOS);
        RemoteRegion.RegionCopy copy = victim.copy();
        Region remote = others(victim).getFirst();
        int admissions = tap.admissions(victim, remote);
        List<RegionLog.Row> rows = write(victim, "restored");
        script.until(
                remote.name + " has the writes, and knows their term",
                () ->
                        remote.replica.firstLacking(rows).isEmpty()
                                && tap.admissions(victim, remote) > admissions + 3);
        tap.expectFindings();
        victim.makeRestoreKnown();
        victim.restore(copy);
        Instant restored =
                Instant.ofEpochMilli(
                        WallClock.trueMillis(script.simulation()) + victim.aheadMillisMax());
        script.sleep(PAUSE_NANOS);
        link.reconnect();
        script.until(
                victim.name + " says that it has caught up",
                () ->
                        victim.remotes().stream()
                                .allMatch(it ->
                                        it.lag().caughtUp()
                                                && it.receivedUpTo()
                                                        .filter(restored::isBefore)
                                                        .isPresent()));
        victim.replica
                .firstLacking(rows)
                .ifPresent(row ->
                        script.violations()
                                .add(
                                        Property.ARRIVALS,
                                        "%s has caught up without %s".formatted(victim.name, row)));
        victim.replica.setMember(true);
    }

    /** The copy must neither send its writes nor change a table of the others. */
    void startSecondCluster(RemoteRegion victim, PlantedBug bug) {
        SimulatedCluster copy = victim.copyForSecondCluster();
        script.sleep(PAUSE_NANOS);
        victim.startSecondCluster(
                copy,
                process ->
                        new ReplicatorProcess(process, script.simulation(), bug)
                                .host(link.endOf(victim.name, "elsewhere", process)));
        Region remote = others(victim).getFirst();
        ApiRequest write =
                ApiCalls.write(
                        clients.put(
                                new ItemKey(Region.TABLE, "staging", "row"), OptionalLong.empty()),
                        ReturnValue.NONE,
                        0);
        List<ApiRequest> changes =
                List.of(
                        write,
                        RegionOperator.update(ReplicaUpdate.Kind.DELETE, remote),
                        new DeleteTableRequest(Region.TABLE));
        script.until(
                remote.name + " reports the second cluster",
                () -> {
                    send(copy, write);
                    return link.hasReportedDuplicate(remote, victim);
                });
        script.simulation().happened(RareEvent.DUPLICATE_REFUSED);
        for (ApiRequest change : changes) {
            send(copy, change);
            script.sleep(PAUSE_NANOS);
        }
        copy.nodes().forEach(SimulatedNode::destroy);
    }

    private static void send(SimulatedCluster cluster, ApiRequest request) {
        var _ =
                cluster.nodes()
                        .getFirst()
                        .request(ClientCall.of(ClientCall.ACCOUNT, _ -> {}, _ -> {}), request);
    }
}
