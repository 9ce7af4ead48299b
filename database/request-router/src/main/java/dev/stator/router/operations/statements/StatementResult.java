package dev.stator.router.operations.statements;

import dev.stator.api.shapes.ConsumedCapacity;
import dev.stator.model.Item;
import java.util.List;
import java.util.Optional;

/**
 * The result of a statement.
 *
 * @param next the position of the next page, if any
 * @param lastKey the key of the item at which a limit ended the page
 */
record StatementResult(
        List<Item> items,
        Optional<NextToken> next,
        Optional<Item> lastKey,
        Optional<ConsumedCapacity> consumedCapacity) {
    StatementResult {
        items = List.copyOf(items);
    }

    /** Returns a result with at most one item. */
    static StatementResult of(Optional<Item> item, Optional<ConsumedCapacity> consumedCapacity) {
        return new StatementResult(
                item.map(List::of).orElse(List.of()),
                Optional.empty(),
                Optional.empty(),
                consumedCapacity);
    }
}
