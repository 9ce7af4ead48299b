package dev.stator.simulator.check;

import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ObservedItem;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.CommittedVersions.Version;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.List;

/**
 * Checks that an eventually consistent read returns a committed version of the item, or no item.
 * That version must have been current at most {@link #STALENESS_NANOS_MAX} before the read was
 * called.
 */
public final class EventualReadChecker {
    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * A replica answers for a bounded time after its leader's last message ({@link Timing}). The
     * margin covers that message's delay, and the time to apply it on a slow machine.
     */
    public static final long STALENESS_NANOS_MAX =
            Timing.DEFAULT.eventualReadNanos() + 5_000_000_000L;

    private final Simulation simulation;
    private final Guarantees guarantees;
    private final Violations violations;
    private final CommittedVersions versions;
    private long reads;
    private long stalestNanos;

    EventualReadChecker(
            Simulation simulation,
            Guarantees guarantees,
            Violations violations,
            CommittedVersions versions) {
        this.simulation = simulation;
        this.guarantees = guarantees;
        this.violations = violations;
        this.versions = versions;
    }

    /** Checks a read that has just ended. */
    public void read(ItemKey key, byte[] storeKey, ObservedItem seen, long calledNanos) {
        reads++;
        List<Version> all = versions.of(storeKey);
        int index = CommittedVersions.lastIndexOf(all, seen.writeId());
        if (index < 0) {
            violations.add(
                    Property.EVENTUAL_READS,
                    "an eventual read of "
                            + key
                            + " saw "
                            + Descriptions.of(seen)
                            + ", which was never committed");
            return;
        }
        if (index + 1 == all.size()) {
            return;
        }
        long staleNanos = calledNanos - all.get(index + 1).sinceNanos();
        if (staleNanos <= 0) {
            return;
        }
        simulation.happened(RareEvent.EVENTUAL_READ_STALE);
        if (!guarantees.leasesHold(calledNanos)) {
            return;
        }
        stalestNanos = Math.max(stalestNanos, staleNanos);
        if (staleNanos > STALENESS_NANOS_MAX) {
            violations.add(
                    Property.EVENTUAL_READS,
                    "an eventual read of %s saw %s, which it was no more for %.3f s"
                            .formatted(key, Descriptions.of(seen), staleNanos / NANOS_PER_SECOND));
        }
    }

    public long reads() {
        return reads;
    }

    /** Returns the greatest staleness of a read that was called while leases held. */
    public long stalestNanos() {
        return stalestNanos;
    }
}
