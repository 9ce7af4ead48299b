package dev.stator.storagenode.shard.replica;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests to one replica, and finds the key at which to split a hot partition (ATC'22,
 * section 4.4).
 *
 * <p>In the window after a hot one it keeps a uniform sample of the keys. The key that halves this
 * sample is tested on the sample of the next window, because a split helps only if later requests
 * go to both parts. A partition that is not hot keeps no sample.
 *
 * <p>Where caps are enforced, a replica is also hot if the units that are offered to it come near a
 * cap. The count of its requests would not show that: with items of 2 KB it is half of the units.
 */
final class Heat {
    static final int SAMPLE_KEYS = 128;

    /** The cooler part must get at least one in this many requests. */
    private static final int SMALLER_PART = 6;

    /** Clients that back off keep a throttled replica just below its cap. */
    private static final double HOT_SHARE_OF_CAP = 0.8;

    private final ReplicaDescriptor partition;
    private long beganNanos;
    private long reads;
    private long writes;

    /** The offered units, as the seconds that the caps need for them. */
    private double readCapSeconds;

    private double writeCapSeconds;
    private @Nullable List<PlacementKey> sample;
    private long offered;

    /** The key that halved the previous window's sample. */
    private @Nullable PlacementKey candidate;

    private SplitVerdict verdict = SplitVerdict.CALM;

    /** Null except from a call above the cap until the end of a window without one. */
    private @Nullable HotKeys hotKeys;

    private boolean wasOverCap;

    /** Whether the previous window asked for a split beside a hot key. */
    private boolean hasAskedToIsolate;

    Heat(ReplicaDescriptor partition, long nowNanos) {
        this.partition = partition;
        this.beganNanos = nowNanos;
    }

    void count(PlacementKey key, boolean isWrite) {
        if (isWrite) {
            writes++;
        } else {
            reads++;
        }
        List<PlacementKey> keys = sample;
        if (keys != null) {
            for (int i = isWrite ? SplitFinding.WRITE_WEIGHT : 1; i > 0; i--) {
                sample(keys, key);
            }
        }
    }

    /** Counts the units of a call that was served or throttled, in seconds of its cap. */
    void offer(double capSeconds, boolean isWrite) {
        if (isWrite) {
            writeCapSeconds += capSeconds;
        } else {
            readCapSeconds += capSeconds;
        }
    }

    /** Counts the same units for the call's key, while the replica is above its cap. */
    void offerKey(
            ReplicaCaps.ExaminedCall call, double capSeconds, boolean isOverCap, long nowNanos) {
        wasOverCap |= isOverCap;
        if (hotKeys == null && isOverCap) {
            hotKeys = new HotKeys(call.key(), partition.localSchema().isPresent());
        }
        if (hotKeys != null) {
            hotKeys.offer(call, capSeconds, nowNanos);
        }
    }

    /** Samples into a reservoir (Vitter 1985). A hash of the count replaces random numbers. */
    private void sample(List<PlacementKey> keys, PlacementKey key) {
        offered++;
        if (keys.size() < SAMPLE_KEYS) {
            keys.add(key);
            return;
        }
        long mixed = (offered + beganNanos) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xBF58476D1CE4E5B9L;
        long slot = Math.unsignedMultiplyHigh(mixed, offered);
        if (slot < SAMPLE_KEYS) {
            keys.set((int) slot, key);
        }
    }

    boolean isWindowOver(SplitLimits limits, long nowNanos) {
        return nowNanos - beganNanos >= limits.windowNanos();
    }

    /**
     * Returns the last window's verdict, or CALM if no request has come to end the window after it.
     */
    SplitVerdict verdict(SplitLimits limits, long nowNanos) {
        return nowNanos - beganNanos < 2 * limits.windowNanos() ? verdict : SplitVerdict.CALM;
    }

    /** Returns the finding of the current window, and begins the next one. */
    SplitFinding endWindow(SplitLimits limits, KeyRange range, int level, long nowNanos) {
        double seconds = (nowNanos - beganNanos) / (double) TimeUnit.SECONDS.toNanos(1);
        boolean isHot =
                (writes + reads / (double) SplitFinding.WRITE_WEIGHT) / seconds
                                >= limits.writesPerSecond()
                        || Math.max(readCapSeconds, writeCapSeconds) >= HOT_SHARE_OF_CAP * seconds;
        List<PlacementKey> sorted =
                isHot && sample != null ? sample.stream().sorted().toList() : List.of();
        PlacementKey tried = candidate;
        candidate = middle(sorted).filter(key -> divides(key, sorted)).orElse(null);
        if (sorted.isEmpty() || (tried == null && candidate != null)) {
            verdict = SplitVerdict.CALM;
        } else if (tried == null || candidate == null) {
            verdict = SplitVerdict.HOT_KEY;
        } else {
            verdict =
                    divides(tried, sorted) ? SplitVerdict.SPLIT_FOR_HEAT : SplitVerdict.SEQUENTIAL;
        }
        Optional<PlacementKey> bound =
                Optional.ofNullable(verdict == SplitVerdict.SPLIT_FOR_HEAT ? candidate : null);
        hotKeys = wasOverCap && level >= FeatureLevel.HOT_KEYS ? hotKeys : null;
        Optional<PlacementKey> beside =
                Optional.ofNullable(hotKeys).flatMap(keys -> keys.splitPoint(range, nowNanos));
        // The two kinds of split take turns, since auto-admin limits those for hot keys.
        hasAskedToIsolate = beside.isPresent() && !(hasAskedToIsolate && bound.isPresent());
        if (hasAskedToIsolate) {
            verdict = SplitVerdict.HOT_KEY;
            bound = beside;
        }
        SplitFinding finding =
                new SplitFinding(
                        partition.group(),
                        Math.round(reads / seconds),
                        Math.round(writes / seconds),
                        verdict,
                        bound);
        wasOverCap = false;
        beganNanos = nowNanos;
        reads = 0;
        writes = 0;
        readCapSeconds = 0;
        writeCapSeconds = 0;
        offered = 0;
        sample = isHot ? new ArrayList<>(SAMPLE_KEYS) : null;
        return finding;
    }

    /**
     * Returns a key that halves the sample. It prefers one between item collections if that is
     * nearly as even.
     */
    private Optional<PlacementKey> middle(List<PlacementKey> sorted) {
        Optional<PlacementKey> best = Optional.empty();
        int leastImbalance = Integer.MAX_VALUE;
        for (int i = 1; i < sorted.size(); i++) {
            Optional<PlacementKey> bound =
                    SplitPoints.between(
                            sorted.get(i - 1), sorted.get(i), partition.localSchema().isPresent());
            boolean isInside = bound.isPresent() && !bound.get().isBetweenCollections();
            int imbalance =
                    Math.abs(2 * i - sorted.size()) + (isInside ? sorted.size() / SMALLER_PART : 0);
            if (bound.isPresent() && imbalance < leastImbalance) {
                best = bound;
                leastImbalance = imbalance;
            }
        }
        return best;
    }

    private static boolean divides(PlacementKey bound, List<PlacementKey> keys) {
        long below = keys.stream().filter(key -> key.compareTo(bound) < 0).count();
        return Math.min(below, keys.size() - below) * SMALLER_PART >= keys.size();
    }
}
