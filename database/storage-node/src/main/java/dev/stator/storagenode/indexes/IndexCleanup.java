package dev.stator.storagenode.indexes;

import dev.stator.model.Item;
import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.KeySchema;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the leftover entries in one page of an index: those of this partition's keys that no longer
 * match an item. In a repair, their deletes were among the lost change records.
 */
final class IndexCleanup {
    private final FeedHost host;
    private final KeySchema tableKey;
    private final IndexEntries entries;
    private final List<Change> deletes = new ArrayList<>();

    IndexCleanup(FeedHost host, KeySchema tableKey, IndexEntries entries) {
        this.host = host;
        this.tableKey = tableKey;
        this.entries = entries;
    }

    /** Returns the part of a range that follows a page. */
    Optional<KeyRange> rest(KeyRange remaining, EntriesListed page) {
        if (!page.more()) {
            return Optional.empty();
        }
        PlacementKey last = entries.placementOf(page.keys().getLast()).orElseThrow();
        return remaining.intersect(new KeyRange(last.next(), null));
    }

    /** Reads each entry's item in turn, and then passes on the deletes of the leftover entries. */
    void check(Iterator<Item> listed, Consumer<List<Change>> then) {
        while (listed.hasNext()) {
            Item entry = listed.next();
            PlacementKey key = tableKey.placementKey(entry);
            if (host.partition().range().contains(key)) {
                ItemPage.read(
                        host,
                        new KeyRange(key, key.next()),
                        page -> {
                            compare(entries.placementOf(entry).orElseThrow(), page);
                            check(listed, then);
                        });
                return;
            }
        }
        then.accept(deletes);
    }

    private void compare(PlacementKey entry, ItemPage item) {
        if (item.items().stream()
                .flatMap(found -> entries.of(found.item().item()).stream())
                .map(IndexEntry::key)
                .noneMatch(entry::equals)) {
            deletes.add(new Change.Delete(entry, 0));
        }
    }
}
