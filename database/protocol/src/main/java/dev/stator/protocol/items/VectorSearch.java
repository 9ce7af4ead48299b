package dev.stator.protocol.items;

import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.VectorSchema;
import java.util.List;
import java.util.Optional;

/**
 * Restricts a read of a vector index to the nearest entries of its page.
 *
 * @param vector the encoded query vector
 * @param distanceLimit only nearer entries are wanted, since the router has enough others
 * @param isContinued whether the page follows an earlier one of the same search
 */
public record VectorSearch(
        VectorSchema index, Bytes vector, int topK, double distanceLimit, boolean isContinued) {
    /**
     * What the page of a search has beside its items.
     *
     * @param next the page has examined all keys below this one; empty at the end of its partition
     */
    public record Ranking(List<Rank> ranks, Optional<PlacementKey> next) {}

    /** The distance of one of the page's items, and its size after the projection. */
    public record Rank(double distance, int sizeBytes) {}
}
