package dev.stator.simulator.global;

import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.time.Instant;
import java.util.List;

/** Asks each region how far it has received its peers' writes, and holds that against the data. */
final class CaughtUpChecker {
    private static final long PERIOD_NANOS = 700 * Script.MILLIS;

    private final Simulation simulation;
    private final List<Region> regions;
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
                        String log = region.replica.logName();
                        region.send(
                                Region.LISTING,
                                listing ->
                                        Region.peersIn(listing)
                                                .forEach(peer -> check(region, log, peer)),
                                _ -> {});
                        askLater(region);
                    }
                });
    }

    /**
     * A restored peer may have lost writes that it never sent, and the checker knows none from
     * before.
     */
    private void check(Region region, String log, PeerRegion claim) {
        Region peer =
                regions.stream()
                        .filter(it -> it.name.equals(claim.region()))
                        .findFirst()
                        .orElseThrow();
        if (!log.equals(region.replica.logName())
                || claim.receivedUpTo().isEmpty()
                || claim.lag().stalenessMillis().isEmpty()
                || !region.leasesHold()
                || !peer.leasesHold()
                || region.mayHideItsRestore()
                || !peer.replica.isMember()) {
            return;
        }
        if (claim.lag().caughtUp()) {
            simulation.happened(RareEvent.CAUGHT_UP_CHECKED);
        }
        // Below feature level 11 a region believes the peer's clock.
        long aheadMillis =
                region.aheadMillisMax()
                        + (region.cluster().versions().isUpgrade() ? peer.aheadMillisMax() : 0);
        peer.replica.checkArrived(
                region.replica,
                log,
                claim.receivedUpTo().map(Instant::toEpochMilli).orElseThrow() - aheadMillis);
    }
}
