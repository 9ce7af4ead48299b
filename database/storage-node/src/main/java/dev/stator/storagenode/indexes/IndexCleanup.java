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
 * One step of a repair: finds among a page of an index's entries those of this partition's keys
 * that their items have no more. The deletes of these entries were among the lost change records.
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

    /** What is left of a range after a page of it. */
    Optional<KeyRange> rest(KeyRange remaining, EntriesListed page) {
        if (!page.more()) {
            return Optional.empty();
        }
        PlacementKey last = entries.placementOf(page.keys().getLast()).orElseThrow();
        return remaining.intersect(new KeyRange(last.next(), null));
    }

    /** Reads one item after the other. */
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
