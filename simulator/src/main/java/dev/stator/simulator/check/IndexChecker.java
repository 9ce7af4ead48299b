package dev.stator.simulator.check;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.table.IndexEntries;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Checks secondary indexes. A read of an index may return only entries of images that items once
 * had. After the last write, an index must converge to exactly the entries of the table's items.
 */
public final class IndexChecker implements CommitListener {
    private static final int LONG_TEXT_CHARS = 1_000;

    private final Violations violations;
    private final List<Item> images = new ArrayList<>();

    /** Large items repeat one padding, which all their images share. */
    private final Map<AttributeValue, AttributeValue> longTexts = new HashMap<>();

    /** The indexes by name. One that is created again under its name counts as the same. */
    private final Map<String, PossibleEntries> indexes = new HashMap<>();

    private long entriesSeen;
    private long walksCompared;

    /** The entries that an index may have shown up to now. */
    private static final class PossibleEntries {
        private final IndexEntries projection;
        private final Set<Item> ever = new HashSet<>();
        private int imagesTaken;

        PossibleEntries(IndexEntries projection) {
            this.projection = projection;
        }

        void take(List<Item> images) {
            for (; imagesTaken < images.size(); imagesTaken++) {
                projection
                        .of(images.get(imagesTaken))
                        .map(IndexEntry::projected)
                        .ifPresent(ever::add);
            }
        }
    }

    IndexChecker(Violations violations) {
        this.violations = violations;
    }

    @Override
    public void committed(StoreWrite write) {
        if (write instanceof StoreWrite.Put(var _, StoreValue value)) {
            images.add(withSharedTexts(StoredItem.parse(value).item()));
        }
    }

    private Item withSharedTexts(Item item) {
        if (item.attributes().values().stream().noneMatch(IndexChecker::isLongText)) {
            return item;
        }
        SequencedMap<String, AttributeValue> shared = new LinkedHashMap<>(item.attributes());
        shared.replaceAll((_, value) ->
                isLongText(value) ? longTexts.computeIfAbsent(value, first -> first) : value);
        return new Item(shared);
    }

    private static boolean isLongText(AttributeValue value) {
        return value instanceof AttributeValue.S(String text) && text.length() >= LONG_TEXT_CHARS;
    }

    /** Checks the entries that a client has read from an index. */
    public void seen(String index, IndexEntries entries, List<Item> read) {
        PossibleEntries known = indexes.computeIfAbsent(index, _ -> new PossibleEntries(entries));
        known.take(images);
        for (Item entry : read) {
            entriesSeen++;
            if (!known.ever.contains(entry)) {
                violations.add(
                        Property.INDEXES,
                        index + " returns an entry that never existed: " + Descriptions.of(entry));
            }
        }
    }

    /** Returns whether the index holds exactly the entries of the table's items. */
    public static boolean agree(IndexEntries entries, List<Item> table, List<Item> index) {
        Map<Item, Integer> counts = new HashMap<>();
        for (Item item : table) {
            entries.of(item).ifPresent(entry -> counts.merge(entry.projected(), 1, Integer::sum));
        }
        for (Item entry : index) {
            counts.merge(entry, -1, Integer::sum);
        }
        return counts.values().stream().allMatch(count -> count == 0);
    }

    /** Records the result of comparing an index with its table in the idle cluster. */
    public void atRest(String index, boolean agrees) {
        walksCompared++;
        if (!agrees) {
            violations.add(
                    Property.INDEXES, index + " does not come to hold what follows from its table");
        }
    }

    public long entriesSeen() {
        return entriesSeen;
    }

    public long walksCompared() {
        return walksCompared;
    }
}
