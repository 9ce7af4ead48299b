package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.List;
import java.util.OptionalLong;

/**
 * The nearest items, the nearest first.
 *
 * @param vectorAttribute if an item has it, its value is the encoded vector
 * @param dimensions those of that vector which the projection selects
 * @param sizeBytes an upper bound on the size of all items
 * @param searchedBytes absent unless the consumed capacity was asked for
 */
public record SearchVectorsResponse(
        List<Result> results,
        String vectorAttribute,
        List<Integer> dimensions,
        long sizeBytes,
        OptionalLong searchedBytes)
        implements ApiResponse {
    /** One of the SearchResults. */
    public record Result(Item item, double score) {}
}
