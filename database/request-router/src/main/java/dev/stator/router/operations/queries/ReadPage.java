package dev.stator.router.operations.queries;

import dev.stator.model.Item;
import dev.stator.protocol.capacity.PageUnits;
import java.util.List;
import java.util.Optional;

/**
 * A page of a table or index.
 *
 * @param items what passed the filter, projected; empty if only the count was asked for
 * @param count how many passed the filter
 * @param evaluatedCount how many were read
 * @param evaluatedBytes their sizes, before filter and projection
 * @param consumedUnits what they cost
 * @param lastKey where the next page begins; absent where the range has been read to its end
 */
public record ReadPage(
        List<Item> items,
        int count,
        int evaluatedCount,
        long evaluatedBytes,
        PageUnits consumedUnits,
        Optional<Item> lastKey) {}
