package dev.stator.server.faults;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.server.faults.RangeRows.Row;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives faults to the page of one Query, Scan or SELECT, which may read several partitions. The
 * page may show what was there before the last writes, and may end early.
 */
final class RangeCalls {
    private final OperationContext router;
    private final FaultScope scope;

    /** Whether an earlier partition has given the page an item. */
    private boolean hasItems;

    private boolean hasRecordedPause;

    RangeCalls(OperationContext router, FaultScope scope) {
        this.router = router;
        this.scope = scope;
    }

    /**
     * What a read may show in place of the current items.
     *
     * @param versions the last write first
     * @param draw empty for a paused index, which shows them all
     */
    private record Past(List<OldVersion> versions, Optional<Occasion.Draw> draw) {}

    void call(RangeRows range, PageUnits before, Consumer<RangeOutcome> then) {
        Past past = pastOf(range);
        boolean mayEndEarly =
                scope.draw(FaultKind.EMPTY_PAGE).isPresent()
                        || scope.draw(FaultKind.SHORT_PAGE).isPresent();
        if (range.request().search().isPresent() || (past.versions.isEmpty() && !mayEndEarly)) {
            router.callRange(range.table(), range.read(), range.request(), before, then);
            return;
        }
        router.callRange(
                range.table(),
                range.read(),
                range.whole(past.versions.size()),
                before,
                outcome ->
                        then.accept(
                                outcome instanceof RangeOutcome.Served served
                                        ? changed(range, past, served)
                                        : outcome));
    }

    private Past pastOf(RangeRows range) {
        Optional<List<OldVersion>> held =
                scope.region().pausedIndexes().heldBy(range.table().id(), range.read());
        if (held.isPresent()) {
            return new Past(held.get(), Optional.empty());
        }
        Optional<Occasion.Draw> draw =
                scope.draw(range.isOfGlobalIndex() ? FaultKind.LATE_INDEX : FaultKind.STALE_READ)
                        .filter(_ -> !range.request().consistent());
        return new Past(
                draw.map(it -> Staleness.versions(scope, range.table(), it)).orElse(List.of()),
                draw);
    }

    private RangeOutcome changed(RangeRows range, Past past, RangeOutcome.Served served) {
        List<Row> current = range.rowsOf(served.page());
        List<Row> old = undo(range, past, current, range.covered(served));
        List<Row> rows = range.withinBounds(current);
        List<Row> oldRows = range.withinBounds(old);
        // A paused index must show its own keys also where the client gets the same items.
        boolean differs =
                past.draw.isEmpty() ? !oldRows.equals(rows) : !range.lookAlike(oldRows, rows);
        if (differs && injectsPast(range, past, old.isEmpty(), served)) {
            rows = oldRows;
        }
        boolean hasMore = served.page().lastKey().isPresent();
        if (rows.isEmpty()) { // No row can be the last key, so the page goes on behind what was
            // read.
            return new RangeOutcome.Served(
                    range.pageOf(rows, Optional.empty()), range.restAfter(served));
        }
        Optional<Item> lastKey =
                hasMore || range.reachBounds(rows)
                        ? Optional.of(range.keyOf(rows.getLast()))
                        : Optional.empty();
        boolean isEnd = lastKey.isEmpty() && served.continueAt().isEmpty();
        OptionalInt cut = cut(range, rows, isEnd);
        if (cut.isPresent()) {
            rows = rows.subList(0, cut.getAsInt());
            lastKey = Optional.of(range.keyOf(rows.getLast()));
        }
        Page page = range.pageOf(rows, lastKey);
        hasItems |= page.count() > 0;
        return new RangeOutcome.Served(page, served.continueAt());
    }

    /**
     * Returns the rows as they were before the last few writes that concern them. A replica applies
     * writes in order, so no write is missed while a later one is seen.
     */
    private static List<Row> undo(RangeRows range, Past past, List<Row> current, KeyRange covered) {
        Map<PlacementKey, Row> rows = new HashMap<>();
        current.forEach(row -> rows.put(row.itemKey(), row));
        int left = past.draw.map(it -> Staleness.writesBehind(it, Integer.MAX_VALUE)).orElse(-1);
        for (int i = 0; i < past.versions.size() && left != 0; i++) {
            OldVersion version = past.versions.get(i);
            Row old =
                    version.item()
                            .flatMap(range::rowOf)
                            .filter(row -> covered.contains(row.position()))
                            .orElse(null);
            Row later = old == null ? rows.remove(version.key()) : rows.put(version.key(), old);
            left -= Objects.equals(old, later) ? 0 : 1;
        }
        return rows.values().stream().sorted(range.order()).toList();
    }

    private boolean injectsPast(
            RangeRows range, Past past, boolean isEmpty, RangeOutcome.Served served) {
        if (past.draw.isEmpty()) {
            if (!hasRecordedPause) {
                hasRecordedPause = true;
                String description = "The %s is paused.".formatted(range.name());
                scope.occasion().record(FaultKind.LATE_INDEX, description);
            }
            return true;
        }
        // Without a filter, DynamoDB's page is empty only at the end.
        return !(isEmpty && served.page().lastKey().isPresent())
                && past.draw
                        .get()
                        .inject(
                                "The %s was read as it was before a recent write."
                                        .formatted(range.name()));
    }

    /**
     * Returns after how many rows the page ends with a last key, if it is to end early. It keeps at
     * least one, so the next page gets further.
     *
     * @param isEnd whether no page would follow
     */
    private OptionalInt cut(RangeRows range, List<Row> rows, boolean isEnd) {
        int all = rows.size();
        boolean mayEndAtLast = !range.endsRange(rows.getLast());
        Occasion.Draw empty = drawOfCut(FaultKind.EMPTY_PAGE);
        if (empty != null && !hasItems) {
            int filtered = (int) rows.stream().takeWhile(row -> !range.passes(row)).count();
            if (filtered > 0
                    && (filtered < all || (isEnd && mayEndAtLast))
                    && empty.inject(
                            "The page of %s ended before an item had passed the filter."
                                    .formatted(range.name()))) {
                return OptionalInt.of(filtered);
            }
        }
        Occasion.Draw shorter = drawOfCut(FaultKind.SHORT_PAGE);
        if (shorter != null && all > 1) {
            int kept = shorter.random().nextInt(1, all);
            if (shorter.inject(
                    "The page of %s left %d items for the next."
                            .formatted(range.name(), all - kept))) {
                return OptionalInt.of(kept);
            }
        }
        return empty != null
                        && isEnd
                        && mayEndAtLast
                        && empty.inject(
                                "The last items of %s were followed by an empty page."
                                        .formatted(range.name()))
                ? OptionalInt.of(all)
                : OptionalInt.empty();
    }

    /** Returns null for a page that is stale by order, since a cut could take off what is stale. */
    private Occasion.@Nullable Draw drawOfCut(FaultKind kind) {
        return scope.occasion().hasUsedOrder() ? null : scope.draw(kind).orElse(null);
    }
}
