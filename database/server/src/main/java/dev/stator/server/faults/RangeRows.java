package dev.stator.server.faults;

import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Range;
import dev.stator.protocol.items.PartitionResponse.Fetched;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Evaluates a range read in the router, so that its rows can be replaced or left out. The partition
 * is asked for whole rows, and this class applies bounds, filter and projection as it would have.
 */
final class RangeRows {
    /**
     * An item of a table, or an entry of an index.
     *
     * @param position in the order of what is read
     * @param itemKey in the order of the table
     * @param item what the filter and the projection get
     */
    record Row(PlacementKey position, PlacementKey itemKey, Item item, int sizeBytes) {}

    private final TableDescriptor table;
    private final TableId read;
    private final Range request;
    private final Optional<SecondaryIndex> index;
    private final Optional<IndexEntries> entries;
    private final boolean fetches;

    /**
     * @param read the id of the table, or of the global index that is read
     */
    RangeRows(TableDescriptor table, TableId read, Range request) {
        this.table = table;
        this.read = read;
        this.request = request;
        this.index =
                request.index()
                        .flatMap(local -> table.schema().index(local.name()))
                        .or(() ->
                                table.schema().globalIndexes().stream()
                                        .filter(global -> global.placement().id().equals(read))
                                        .findFirst());
        this.entries = index.map(it -> new IndexEntries(table.key(), it));
        this.fetches = request.index().filter(PartitionRequest.LocalIndexRead::fetch).isPresent();
    }

    TableDescriptor table() {
        return table;
    }

    TableId read() {
        return read;
    }

    Range request() {
        return request;
    }

    boolean isOfGlobalIndex() {
        return !read.equals(table.id());
    }

    /** Returns such as "index byTown of table people". */
    String name() {
        return index.map(it -> "index " + it.name() + " of ").orElse("") + "table " + table.name();
    }

    /**
     * Returns the read of whole rows.
     *
     * @param spare so many rows may be taken out, and the page must still reach its limit
     */
    Range whole(int spare) {
        int rows = Math.clamp((long) request.bounds().maxItems() + spare, 0, Integer.MAX_VALUE);
        return new Range(
                request.range(),
                request.forward(),
                request.consistent(),
                Optional.empty(),
                Optional.empty(),
                new PartitionRequest.PageBounds(rows, request.bounds().maxBytes()),
                false,
                request.keyNames(),
                request.index(),
                Optional.empty());
    }

    /** Returns the row of an item or an entry; empty if the index has none for it. */
    Optional<Row> rowOf(Item item) {
        PlacementKey key = table.key().placementKey(item);
        if (entries.isEmpty()) {
            return Optional.of(new Row(key, key, item, ItemSize.of(item)));
        }
        return entries.get()
                .of(item)
                .map(it -> new Row(it.key(), key, fetches ? item : it.projected(), it.sizeBytes()));
    }

    List<Row> rowsOf(Page whole) {
        return whole.items().stream().map(item -> rowOf(item).orElseThrow()).toList();
    }

    /** Returns where the positions begin that a partition has not read; empty if there are none. */
    Optional<PlacementKey> restAfter(RangeOutcome.Served served) {
        KeyRange range = request.range();
        return served.page()
                .lastKey()
                .map(key -> rowOf(key).orElseThrow().position())
                .map(last -> request.forward() ? last.next() : last)
                .or(served::continueAt)
                .filter(bound -> !bound.equals(request.forward() ? range.to() : range.from()));
    }

    /** Returns the positions that a partition has read. */
    KeyRange covered(RangeOutcome.Served served) {
        KeyRange range = request.range();
        return restAfter(served)
                .map(end ->
                        request.forward()
                                ? new KeyRange(range.from(), end)
                                : new KeyRange(end, range.to()))
                .orElse(range);
    }

    Comparator<Row> order() {
        Comparator<Row> ascending = Comparator.comparing(Row::position);
        return request.forward() ? ascending : ascending.reversed();
    }

    /** Returns the first rows, up to the one that reaches a bound of the page. */
    List<Row> withinBounds(List<Row> rows) {
        int count = 0;
        long bytes = 0;
        while (count < rows.size()
                && (count == 0 || !request.bounds().areReachedBy(count, bytes))) {
            bytes += boundBytes(rows.get(count++));
        }
        return rows.subList(0, count);
    }

    boolean reachBounds(List<Row> rows) {
        long bytes = rows.stream().mapToLong(this::boundBytes).sum();
        return !rows.isEmpty() && request.bounds().areReachedBy(rows.size(), bytes);
    }

    private int boundBytes(Row row) {
        return fetches ? ItemSize.of(row.item()) : row.sizeBytes();
    }

    boolean passes(Row row) {
        return request.filter().map(filter -> filter.matches(row.item())).orElse(true);
    }

    /** Returns whether no key can follow a row, so that a page would not name it as its last. */
    boolean endsRange(Row row) {
        if (index.isPresent()) {
            return false;
        }
        KeyRange own = table.key().rangeOf(row.item());
        KeyRange range = request.range();
        return request.forward()
                ? Objects.equals(range.to(), own.to())
                : range.from().equals(own.from());
    }

    Item keyOf(Row row) {
        AttributesBuilder key = new AttributesBuilder();
        for (String name : request.keyNames()) {
            key.put(name, Objects.requireNonNull(row.item().get(name), name));
        }
        return key.toItem();
    }

    /** Returns the page that has evaluated these rows. */
    Page pageOf(List<Row> rows, Optional<Item> lastKey) {
        List<Item> passed = rows.stream().filter(this::passes).map(this::projected).toList();
        Fetched fetched = Fetched.NONE;
        if (fetches) {
            for (Row row : rows) {
                int bytes = ItemSize.of(row.item());
                fetched = fetched.plus(new Fetched(bytes, CapacityUnits.readBlocks(bytes)));
            }
        }
        return new Page(
                request.countOnly() ? List.of() : passed,
                passed.size(),
                rows.size(),
                rows.stream().mapToLong(Row::sizeBytes).sum(),
                fetched,
                lastKey);
    }

    /** Returns whether a client would get the same items, or the same count, of both. */
    boolean lookAlike(List<Row> some, List<Row> others) {
        Page one = pageOf(some, Optional.empty());
        Page other = pageOf(others, Optional.empty());
        return one.count() == other.count() && one.items().equals(other.items());
    }

    /** Returns what a client would get of a row that passes. */
    private Item projected(Row row) {
        return request.projection().map(it -> it.apply(row.item())).orElse(row.item());
    }
}
