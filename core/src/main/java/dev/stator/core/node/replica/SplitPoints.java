package dev.stator.core.node.replica;

import dev.stator.core.wire.SplitMessage;
import dev.stator.model.key.PlacementKey;
import java.util.Optional;

/** Where a partition may be divided. */
public final class SplitPoints {
    private SplitPoints() {}

    /**
     * The shortest bound between two keys; empty where they cannot be parted.
     *
     * @param keepsCollections whether the table has local indexes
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
