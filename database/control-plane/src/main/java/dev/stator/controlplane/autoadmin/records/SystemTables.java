package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Gathers the records of tables from a copy of the system group, which may lack items. */
public final class SystemTables {
    private final StoredTables stored = new StoredTables();
    private final SequencedMap<Item, TableRecord> live = new LinkedHashMap<>();
    private final List<TableRecord> dropped = new ArrayList<>();

    /**
     * Takes the next item of the system group, in any order.
     *
     * @throws dev.stator.model.codec.MalformedEncodingException if it is part of a table's record
     *     and cannot be decoded
     */
    public void add(Item item) {
        PlacementKey key = SystemItems.keyOf(item);
        if (PartItems.all().contains(key)) {
            stored.addPart(item);
        } else if (SystemItems.allTables().contains(key)) {
            live.put(item, SystemItems.decodeTable(item));
        } else if (SystemItems.allDropped().contains(key)) {
            dropped.add(SystemItems.decodeTable(item));
        }
    }

    /** Returns the records of the tables. One that lacks a part has no partitions. */
    public List<TableRecord> live() {
        List<TableRecord> records = new ArrayList<>();
        live.forEach((item, record) ->
                records.add(
                        stored.joined(record, item)
                                .map(StoredTables.StoredTable::record)
                                .orElse(record)));
        return records;
    }

    /** Returns the records of deleted tables whose streams were still readable. */
    public List<TableRecord> dropped() {
        return dropped;
    }
}
