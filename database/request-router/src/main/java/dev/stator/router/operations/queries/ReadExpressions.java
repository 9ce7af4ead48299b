package dev.stator.router.operations.queries;

import dev.stator.api.shapes.RangeRead;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.router.operations.context.ItemAccess;
import java.util.List;
import java.util.Optional;

/**
 * The filter and the projection of a Query or Scan.
 *
 * @param filtersItems whether a filter on a local index sees the whole item. In a scan it sees only
 *     the projected attributes
 */
public record ReadExpressions(
        Optional<Condition> filter, Optional<Projection> projection, boolean filtersItems) {

    /** Returns the access of a read whose Select has been checked. */
    ItemAccess access(RangeRead read, List<Item> keys) {
        ItemAccess access =
                new ItemAccess(keys, read.returnConsumedCapacity())
                        .reading(read.indexName(), projection)
                        .where(filter);
        read.select().ifPresent(select -> access.selecting(select.orRefuse()));
        return access;
    }
}
