package dev.stator.simulator.global;

import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks each region how far it has received the remote regions' writes, and checks the answer
 * against the data.
 */
final class CaughtUpChecker {
    private static final long PERIOD_NANOS = 700 * Script.MILLIS;

    private final Simulation simulation;
    private final List<Region> regions;

    /** How far a remote region's clock was ahead while a region trusted it, for each such pair. */
    private final Map<List<Region>, Long> believedMillis = new HashMap<>();

    private boolean isRunning = true;

    CaughtUpChecker(Simulation simulation, List<Region> regions) {
        this.simulation = simulation;
        this.regions = regions;
    }

    void start() {
        regions.forEach(this::askLater);
    }

    void stop() {
        isRunning = false;
    }

    private void askLater(Region region) {
        simulation.after(
                PERIOD_NANOS,
                () -> {
                    if (isRunning) {
                        noteBelievedClocks(region);
                        String log = region.replica.logName();
                        region.send(
                                Region.LISTING,
                                listing ->
                                        Region.remotesIn(listing)
                                                .forEach(remote -> check(region, log, remote)),
                                _ -> {});
                        askLater(region);
                    }
                });
    }

    private void noteBelievedClocks(Region region) {
        if (!region.cluster().versions().isInForce(FeatureLevel.FAILBACK)) {
            regions.forEach(
                    remote -> believedMillis.put(List.of(region, remote), remote.aheadMillisMax()));
        }
    }

    /**
     * A restored remote region may have lost writes that it never sent, and the checker knows none
     * from before.
     */
    private void check(Region region, String log, PeerRegion claim) {
        Region remote =
                regions.stream()
                        .filter(it -> it.name.equals(claim.region()))
                        .findFirst()
                        .orElseThrow();
        if (!log.equals(region.replica.logName())
                || claim.receivedUpTo().isEmpty()
                || claim.lag().stalenessMillis().isEmpty()
                || !region.leasesHold()
                || !remote.leasesHold()
                || region.mayHideItsRestore()
                || !remote.replica.isMember()) {
            return;
        }
        if (claim.lag().caughtUp()) {
            simulation.happened(RareEvent.CAUGHT_UP_CHECKED);
        }
        long aheadMillis =
                region.aheadMillisMax() + believedMillis.getOrDefault(List.of(region, remote), 0L);
        remote.replica.checkArrived(
                region.replica,
                log,
                claim.receivedUpTo().map(Instant::toEpochMilli).orElseThrow() - aheadMillis);
    }
}
