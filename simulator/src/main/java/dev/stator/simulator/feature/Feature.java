package dev.stator.simulator.feature;

import dev.stator.simulator.engine.RareEvent;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The optional features of a history. Each is drawn from the seed, independently of the others. */
public enum Feature {
    /** An archive in a failing object store, with backups and restores. */
    ARCHIVE(3, RareEvent.ITEMS_RESTORED),

    /** The archive has its full copies before faults begin, so that restores run under them. */
    RESTORES(6),
    TRIGGERS(4, RareEvent.FUNCTION_CALLED),

    /** One or two more clusters, which share a global table with this one. */
    REGIONS(4, RareEvent.WRITES_REPLICATED),

    /** Users with keys of their own, and resource policies that change all the time. */
    POLICIES(3, RareEvent.RESOURCE_POLICY_DECIDED),
    VECTORS(4, RareEvent.VECTORS_SEARCHED),
    THROTTLING(3, RareEvent.REQUEST_THROTTLED),
    SCRUB(3, RareEvent.SCRUB_READ_RANGE),
    SPLITS(3, RareEvent.SPLIT_APPLIED),

    /** More nodes than a group has members, and an operator who adds, drains and removes them. */
    MEMBERS(3, RareEvent.MEMBER_REMOVED),

    /** The cluster begins with a released version, and is upgraded node by node. */
    UPGRADE(5),

    /** An upgrade, from the last release unless another is named, in which nodes go back. */
    ROLLBACK(4, RareEvent.NODE_ROLLED_BACK),
    INDEXES(4),
    TRANSACTIONS(2),
    STREAMS(6),
    EXPIRY(4),

    /** Faults while the cluster forms. Every cluster forms, also without them. */
    FORMATION(3),

    /** Before all other faults, the links of one zone fail for long, and the others must serve. */
    GRAY_FAILURE(3),
    /**
     * Nodes compare their speeds under all faults. First, a cluster of its own has a slow member.
     */
    SLOW_NODES(5),

    /** A history of days or weeks with incidents of the archive, in place of the usual one. */
    RECOVERY(7);

    private final int oneIn;
    private final @Nullable RareEvent activityEvent;

    Feature(int oneIn) {
        this(oneIn, null);
    }

    /**
     * @param activityEvent happens only while the feature is active
     */
    Feature(int oneIn, @Nullable RareEvent activityEvent) {
        this.oneIn = oneIn;
        this.activityEvent = activityEvent;
    }

    /** The draw depends on the name alone, so a new feature leaves the others as they are. */
    boolean isDrawnBy(long seed) {
        return new SplittableRandom(seed ^ ((long) name().hashCode() << Integer.SIZE))
                        .nextInt(oneIn)
                == 0;
    }

    /** Returns the feature that this one requires. */
    Optional<Feature> prerequisite() {
        return switch (this) {
            case TRIGGERS -> Optional.of(STREAMS);
            case ROLLBACK -> Optional.of(UPGRADE);
            case RESTORES, RECOVERY -> Optional.of(ARCHIVE);
            default -> Optional.empty();
        };
    }

    /** Returns empty if the feature's pairs are not counted. */
    Optional<RareEvent> activityEvent() {
        return Optional.ofNullable(activityEvent);
    }

    /** Returns the name on the command line. */
    public String optionName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
