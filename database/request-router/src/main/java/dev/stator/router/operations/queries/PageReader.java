package dev.stator.router.operations.queries;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Fetched;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads one page of a range of a table or index, partition by partition, until it reaches a page
 * limit or the end of the range.
 *
 * <p>A page that ends at a limit has a last key, even if no item follows. DynamoDB does the same
 * for every scan. It omits the key for some such queries, mostly ascending ones without a filter
 * (observed in November 2026), so clients must handle both.
 */
public final class PageReader {
    /** What a page evaluates at most, before the filter (API reference, Query). */
    public static final int MAX_BYTES = 1_024 * 1_024;

    private final OperationContext context;
    private final TableDescriptor table;
    private final TableId read;
    private final PartitionRequest.Range whole;
    private final Consumer<ReadPage> then;

    private final List<Item> items = new ArrayList<>();
    private int count;
    private int evaluatedCount;
    private long evaluatedBytes;
    private PageUnits consumedUnits;
    private Fetched fetched = Fetched.NONE;

    private PageReader(
            OperationContext context,
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range whole,
            PageUnits consumedUnits,
            Consumer<ReadPage> then) {
        this.consumedUnits = consumedUnits;
        this.context = context;
        this.table = table;
        this.read = read;
        this.whole = whole;
        this.then = then;
    }

    /**
     * Reads a page; errors end the operation.
     *
     * @param read the table's identity, or that of its global index which is read
     * @param consumedUnits of a page that has read nothing yet
     */
    public static void read(
            OperationContext context,
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range range,
            PageUnits consumedUnits,
            Consumer<ReadPage> then) {
        new PageReader(context, table, read, range, consumedUnits, then).read(range.range());
    }

    private void read(KeyRange rest) {
        PageBounds left =
                new PageBounds(
                        whole.bounds().maxItems() - evaluatedCount,
                        (int)
                                (whole.bounds().maxBytes()
                                        - Math.max(evaluatedBytes, fetched.bytes())));
        context.callRange(
                table,
                read,
                whole.of(rest, left),
                consumedUnits,
                outcome -> {
                    switch (outcome) {
                        case RangeOutcome.Served(
                                        PartitionResponse.Page page,
                                        Optional<PlacementKey> continueAt) ->
                                add(rest, page, continueAt);
                        case RangeOutcome.Failed(ApiError error) -> context.fail(error);
                    }
                });
    }

    private void add(
            KeyRange range, PartitionResponse.Page page, Optional<PlacementKey> continueAt) {
        items.addAll(page.items());
        count += page.count();
        evaluatedCount += page.evaluatedCount();
        evaluatedBytes += page.evaluatedBytes();
        consumedUnits = consumedUnits.plus(page);
        fetched = fetched.plus(page.fetched());
        if (page.lastKey().isPresent() || continueAt.isEmpty()) {
            finish(page.lastKey());
            return;
        }
        PlacementKey bound = continueAt.get();
        read(whole.forward() ? new KeyRange(bound, range.to()) : new KeyRange(range.from(), bound));
    }

    private void finish(Optional<Item> lastKey) {
        then.accept(
                new ReadPage(items, count, evaluatedCount, evaluatedBytes, consumedUnits, lastKey));
    }
}
