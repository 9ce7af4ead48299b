package dev.stator.protocol.items;

import dev.stator.generator.Signed;
import java.util.Comparator;

/**
 * Orders the writes of one key over all regions; the highest wins. Expiry deletes an item with that
 * item's time and region, so a delete wins a tie.
 *
 * @param micros about the wall clock of the write's region, but above the version that it replaced
 * @param timesKept how often a region has kept the item although another one had expired it
 */
public record Version(@Signed long micros, String region, boolean isDelete, int timesKept)
        implements Comparable<Version> {
    /** Bounds the characters of a region's name. */
    public static final int REGION_LENGTH_MAX = 64;

    private static final Comparator<Version> ORDER =
            Comparator.comparingLong(Version::micros)
                    .thenComparing(Version::region)
                    .thenComparingInt(Version::timesKept)
                    .thenComparing(Version::isDelete);

    public Version(long micros, String region, boolean isDelete) {
        this(micros, region, isDelete, 0);
    }

    /** Returns the version of the tombstone that this item's expiry leaves. */
    public Version expired() {
        return new Version(micros, region, true, timesKept);
    }

    /** Returns whether this is the expiry of that item, however often it has been kept since. */
    public boolean isExpiryOf(Version item) {
        return isDelete && micros == item.micros && region.equals(item.region);
    }

    /** Returns the next version above this item's expiry. It is below every later write. */
    public Version kept() {
        return new Version(micros, region, false, timesKept + 1);
    }

    @Override
    public int compareTo(Version other) {
        return ORDER.compare(this, other);
    }

    public boolean isAbove(Version other) {
        return compareTo(other) > 0;
    }
}
