package dev.stator.archive.sortedrun;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The key by which a sorted run is sorted: the table's id in eight bytes, then the placement key.
 */
public final class SortedRunKey {
    /** The manifest has at most this many bytes of a key, since it names one for every run file. */
    public static final int BOUND_BYTES_MAX = 64;

    private SortedRunKey() {}

    public static Bytes of(TableId table, PlacementKey key) {
        byte[] placement = key.bytes().unsafeArray();
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + placement.length);
        return Bytes.wrap(bytes.putLong(table.value()).put(placement).array());
    }

    /** Returns the first key above a range of a table. */
    public static Bytes endOf(TableId table, KeyRange range) {
        PlacementKey to = range.to();
        return to == null ? of(new TableId(table.value() + 1), PlacementKey.FIRST) : of(table, to);
    }

    public static TableId table(Bytes key) {
        return new TableId(ByteBuffer.wrap(key.unsafeArray()).getLong());
    }

    public static PlacementKey placementKey(Bytes key) {
        return new PlacementKey(Bytes.copyOf(key.unsafeArray(), Long.BYTES, key.size()));
    }

    /**
     * Shortens a key to a bound. Bounds sort as their keys do, but different keys may have the same
     * bound.
     */
    static Bytes bound(Bytes key) {
        return key.size() <= BOUND_BYTES_MAX
                ? key
                : Bytes.copyOf(key.unsafeArray(), 0, BOUND_BYTES_MAX);
    }

    /** Returns a short key above all that have the same bound as this one. */
    static Bytes above(Bytes key) {
        byte[] above = Arrays.copyOf(key.unsafeArray(), Math.min(key.size() + 1, BOUND_BYTES_MAX));
        boolean carries = key.size() >= BOUND_BYTES_MAX;
        for (int i = above.length - 1; carries; i--) {
            carries = ++above[i] == 0;
        }
        return Bytes.wrap(above);
    }
}
