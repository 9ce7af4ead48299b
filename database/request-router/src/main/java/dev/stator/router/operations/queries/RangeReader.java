package dev.stator.router.operations.queries;

import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.Select;
import dev.stator.model.Item;
import dev.stator.model.capacity.ConsumedCapacity;
import dev.stator.model.capacity.ReadWriteUnits;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.LocalIndexRead;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the page that a Query or Scan asks for, after all has been checked. */
public final class RangeReader {
    private final OperationContext context;
    private final TableReference reference;
    private final ReadTarget target;
    private final RangeRead read;
    private final Optional<Condition> filter;
    private final Optional<Projection> projection;
    private final boolean filtersItems;
    private PageUnits pageUnits;

    public RangeReader(
            OperationContext context,
            TableReference reference,
            ReadTarget target,
            RangeRead read,
            ReadExpressions expressions) {
        this.context = context;
        this.reference = reference;
        this.target = target;
        this.read = read;
        filter = expressions.filter();
        projection = expressions.projection();
        filtersItems = expressions.filtersItems();
        pageUnits = PageUnits.begin(target.table(), read.consistentRead());
    }

    /** Makes a page without items cost nothing. */
    public RangeReader freeIfEmpty() {
        pageUnits = pageUnits.freeIfEmpty();
        return this;
    }

    /**
     * The contents of a response.
     *
     * @param items absent if only the count was asked for
     */
    public record Result(Optional<List<Item>> items, ReadPage page, ConsumedCapacity consumed) {}

    /**
     * Reads a page of a range.
     *
     * @param range of keys of the table or index that is read
     */
    public void read(KeyRange range, boolean forward, Consumer<Result> then) {
        KeyRange rest =
                read.exclusiveStartKey()
                        .map(key -> after(range, target.placementOf(key), forward))
                        .orElse(range);
        boolean countOnly = read.selects(Select.COUNT);
        PartitionRequest.Range request =
                new PartitionRequest.Range(
                        rest,
                        forward,
                        read.consistentRead(),
                        filter,
                        countOnly ? Optional.empty() : projection,
                        new PageBounds(
                                read.limit().orElse(Integer.MAX_VALUE), PageReader.MAX_BYTES),
                        countOnly,
                        target.startKeyNames(),
                        localIndex(),
                        Optional.empty());
        PageReader.read(
                context,
                target.table(),
                target.routedId(),
                request,
                pageUnits,
                page -> then.accept(result(page)));
    }

    private Optional<LocalIndexRead> localIndex() {
        return target.index().isPresent()
                        && target.index().get() instanceof SecondaryIndex.Local local
                ? Optional.of(new LocalIndexRead(local.name(), needsTableFetch()))
                : Optional.empty();
    }

    /** Returns the part of a range that follows the previous page's last key. */
    private static KeyRange after(KeyRange range, PlacementKey last, boolean forward) {
        PlacementKey end = range.to();
        if (forward) {
            PlacementKey next = last.next();
            if (next.compareTo(range.from()) <= 0) {
                return range;
            }
            return end != null && next.compareTo(end) >= 0
                    ? new KeyRange(end, end)
                    : new KeyRange(next, end);
        }
        if (end != null && last.compareTo(end) >= 0) {
            return range;
        }
        return last.compareTo(range.from()) <= 0
                ? new KeyRange(range.from(), range.from())
                : new KeyRange(range.from(), last);
    }

    /** Whether attributes are wanted that the local index does not have. */
    private boolean needsTableFetch() {
        if (target.entries().orElseThrow().projectsAll()) {
            return false;
        }
        if (read.selects(Select.ALL_ATTRIBUTES)) {
            return true;
        }
        List<DocumentPath> paths = new ArrayList<>();
        projection.ifPresent(present -> paths.addAll(present.paths()));
        if (filtersItems) {
            filter.ifPresent(present -> present.forEachPath(paths::add));
        }
        for (DocumentPath path : paths) {
            if (!target.entries().orElseThrow().projects(path.attribute())) {
                return true;
            }
        }
        return false;
    }

    private Result result(ReadPage page) {
        boolean countOnly = read.selects(Select.COUNT);
        return new Result(
                countOnly ? Optional.empty() : Optional.of(page.items()), page, consumed(page));
    }

    private ConsumedCapacity consumed(ReadPage page) {
        ReadWriteUnits units = ReadWriteUnits.read(page.consumedUnits().ofRange().units());
        ConsumedCapacity none = ConsumedCapacity.none(reference.given());
        if (target.index().isEmpty()) {
            return none.plusTable(units);
        }
        return switch (target.index().get()) {
            case SecondaryIndex.Local index ->
                    none.plusTable(ReadWriteUnits.read(page.consumedUnits().ofFetches().units()))
                            .plusLocalIndex(index.name(), units);
            case SecondaryIndex.Global index -> none.plusGlobalIndex(index.name(), units);
        };
    }
}
