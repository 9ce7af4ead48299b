package dev.stator.storagenode.shard.replica;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.SplitMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the items and item collections that use up a throttled replica's cap, and the splits that
 * separate them from their neighbours. Each key has a leaky bucket that its calls fill, and is hot
 * while that is not empty.
 */
final class HotKeys {
    private static final int KEYS_MAX = 128;

    /** A bucket leaks at half of the cap. */
    private static final double NANOS_PER_CAP_SECOND = 2e9;

    /** A bucket is small, so that a key is cool soon after its last call. */
    private static final long FULL_NANOS = 2_500_000_000L;

    /** How long a key is hot before its first split, and before its second. */
    private static final long FIRST_SPLIT_NANOS = 18_000_000_000L;

    private static final long SECOND_SPLIT_NANOS = 5_000_000_000L;

    private record Bucket(long sinceNanos, long emptyAtNanos) {}

    private final Map<KeyRange, Bucket> buckets = new LinkedHashMap<>();
    private final boolean keepsCollections;
    private PlacementKey lowest;
    private PlacementKey highest;

    HotKeys(PlacementKey first, boolean keepsCollections) {
        this.keepsCollections = keepsCollections;
        lowest = first;
        highest = first;
    }

    /**
     * Counts a call. A Query counts only for its item collection. A Scan counts for no key, since
     * it would follow each split.
     */
    void offer(ReplicaCaps.ExaminedCall call, double capSeconds, long nowNanos) {
        PlacementKey key = call.key();
        lowest = key.compareTo(lowest) < 0 ? key : lowest;
        highest = key.compareTo(highest) > 0 ? key : highest;
        long costNanos = (long) (capSeconds * NANOS_PER_CAP_SECOND);
        KeyRange collection = KeyRange.sharing(key, PlacementKey.HASH_BYTES);
        if (call.request() instanceof PartitionRequest.Range read) {
            if (key.isBetweenCollections() || !collection.contains(read.range())) {
                return;
            }
        } else if (!keepsCollections) {
            fill(KeyRange.sharing(key, SplitMessage.KEY_BYTES_MAX), costNanos, nowNanos);
        }
        fill(collection, costNanos, nowNanos);
    }

    private void fill(KeyRange keys, long costNanos, long nowNanos) {
        Bucket bucket = buckets.remove(keys);
        if (bucket == null || bucket.emptyAtNanos() - nowNanos < 0) {
            bucket = new Bucket(nowNanos, nowNanos);
        }
        if (buckets.size() == KEYS_MAX) {
            dropEmpty(nowNanos);
        }
        if (buckets.size() < KEYS_MAX) {
            long heldNanos = bucket.emptyAtNanos() - nowNanos;
            long nanos = heldNanos > FULL_NANOS ? heldNanos : heldNanos + costNanos;
            buckets.put(keys, new Bucket(bucket.sinceNanos(), nowNanos + nanos));
        }
    }

    private void dropEmpty(long nowNanos) {
        buckets.values().removeIf(bucket -> bucket.emptyAtNanos() - nowNanos < 0);
    }

    /**
     * Returns a split point beside a hot key, with calls on both sides of it. Of several it returns
     * the middle one, so that both parts can split further in parallel.
     */
    Optional<PlacementKey> splitPoint(KeyRange partition, long nowNanos) {
        dropEmpty(nowNanos);
        List<KeyRange> hot =
                buckets.keySet().stream().filter(keys -> isDue(keys, partition, nowNanos)).toList();
        // A collection with a hot item may owe all its heat to that item.
        List<PlacementKey> bounds =
                hot.stream()
                        .filter(keys -> hot.stream().filter(keys::contains).count() == 1)
                        .flatMap(keys ->
                                Stream.concat(Stream.of(keys.from()), Stream.ofNullable(keys.to())))
                        .filter(bound ->
                                lowest.compareTo(bound) < 0 && bound.compareTo(highest) <= 0)
                        .sorted()
                        .toList();
        return bounds.stream().skip(bounds.size() / 2).findFirst();
    }

    private boolean isDue(KeyRange keys, KeyRange part, long nowNanos) {
        boolean isAtAnEnd = keys.from().equals(part.from()) || Objects.equals(keys.to(), part.to());
        long hotNanos = nowNanos - Objects.requireNonNull(buckets.get(keys)).sinceNanos();
        return hotNanos >= (isAtAnEnd ? SECOND_SPLIT_NANOS : FIRST_SPLIT_NANOS);
    }
}
