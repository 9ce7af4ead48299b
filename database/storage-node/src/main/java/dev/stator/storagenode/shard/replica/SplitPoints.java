package dev.stator.storagenode.shard.replica;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.messages.SplitMessage;
import java.util.Optional;

/** Finds the keys at which a partition may be split. */
public final class SplitPoints {
    private SplitPoints() {}

    /**
     * Returns the shortest bound between two keys, or empty if no split may separate them.
     *
     * @param keepsCollections whether item collections must stay whole, as local indexes require
     */
    public static Optional<PlacementKey> between(
            PlacementKey lower, PlacementKey upper, boolean keepsCollections) {
        return Optional.of(upper)
                .filter(key -> key.compareTo(lower) > 0)
                .map(key -> key.boundAbove(lower))
                .filter(bound ->
                        keepsCollections
                                ? bound.isBetweenCollections()
                                : bound.bytes().size() <= SplitMessage.KEY_BYTES_MAX);
    }
}
