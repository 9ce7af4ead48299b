package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Assembles the records of all tables from the items of the system group.
 *
 * <p>Other auto-admins may write meanwhile, so the order of reading matters: first the parts, then
 * the tables, then the dropped tables. A part whose table is not found afterwards belongs to a
 * deleted table. A table that names a part which was not found has changed in between.
 */
final class StoredTables {
    private static final PartitionRequest.PageBounds PAGE =
            new PartitionRequest.PageBounds(100, 1 << 20);

    private static final PartitionRequest.PageBounds PAGE_OF_PARTS =
            new PartitionRequest.PageBounds(1_000, 1 << 20);

    /** A record, and the items that hold its partitions. */
    record StoredTable(TableRecord record, TableParts parts) {}

    /** One version of a record. */
    record Version(TableId table, long version) {}

    /** These two maps keep the parts that no added table names. */
    private final Map<PartName, PartitionPart> partitions = new LinkedHashMap<>();

    private final Map<PartName, List<PartName>> pages = new LinkedHashMap<>();
    private final NavigableMap<TableId, StoredTable> live = new TreeMap<>();
    private final NavigableMap<TableId, StoredTable> dropped = new TreeMap<>();
    private final Set<Version> incompleteBefore;

    /** The versions of which this read lacks a part. The set is never iterated. */
    private final Set<Version> incomplete = new HashSet<>();

    private final List<TableRecord> droppedWithoutParts = new ArrayList<>();
    private boolean isTorn;

    StoredTables() {
        this(Set.of());
    }

    private StoredTables(Set<Version> incompleteBefore) {
        this.incompleteBefore = incompleteBefore;
    }

    /** Reads all items, and begins again as often as a table changes during the read. */
    void read(SystemPartition partition, Consumer<StoredTables> then) {
        Runnable ended =
                () -> {
                    if (isTorn) {
                        new StoredTables(incomplete).read(partition, then);
                    } else {
                        then.accept(this);
                    }
                };
        Runnable readDropped =
                () -> partition.scan(SystemItems.allDropped(), PAGE, this::addDropped, ended);
        Runnable readTables =
                () -> partition.scan(SystemItems.allTables(), PAGE, this::addTable, readDropped);
        partition.scan(PartItems.all(), PAGE_OF_PARTS, this::addPart, readTables);
    }

    /** Returns whether a table changed during the read, so that all must be read again. */
    boolean isTorn() {
        return isTorn;
    }

    void addPart(Item item) {
        PartName name = PartItems.nameOf(item);
        switch (name.kind()) {
            case PARTITION -> partitions.put(name, PartItems.decodePartition(item));
            case PAGE -> pages.put(name, PartItems.decodePage(name.table(), item));
        }
    }

    /**
     * Adds a table's item. All parts must have been added before.
     *
     * @throws MalformedEncodingException if a part of the table is lost
     */
    void addTable(Item item) {
        TableRecord record = SystemItems.decodeTable(item);
        Optional<StoredTable> complete = joined(record, item);
        if (complete.isPresent()) {
            live.put(record.id(), takeParts(complete.get()));
        } else if (isLacking(record)) {
            throw new MalformedEncodingException(
                    "the system group lacks a partition of table " + record.table().name());
        }
    }

    /**
     * Adds a dropped table's item, unless the table still exists. All tables must be added before.
     */
    void addDropped(Item item) {
        TableRecord record = SystemItems.decodeTable(item);
        if (live.containsKey(record.id())) {
            return;
        }
        Optional<StoredTable> complete = joined(record, item);
        if (complete.isPresent()) {
            dropped.put(record.id(), takeParts(complete.get()));
        } else if (isLacking(record)) {
            droppedWithoutParts.add(record);
        }
    }

    /**
     * Returns whether the previous read lacked a part of the same version, so no change explains
     * it.
     */
    private boolean isLacking(TableRecord record) {
        Version version = new Version(record.id(), record.version());
        incomplete.add(version);
        isTorn |= !incompleteBefore.contains(version);
        return incompleteBefore.contains(version);
    }

    /** Returns a record with its partitions, or empty if a part was not added. */
    Optional<StoredTable> joined(TableRecord record, Item item) {
        List<PartName> pageNames = PartItems.pagesOf(record.id(), item);
        if (pageNames.isEmpty()) {
            return Optional.of(new StoredTable(record, TableParts.NONE));
        }
        List<TableParts.NamedPart> named = new ArrayList<>();
        for (PartName pageName : pageNames) {
            List<PartName> page = pages.get(pageName);
            if (page == null) {
                return Optional.empty();
            }
            for (PartName name : page) {
                PartitionPart part = partitions.get(name);
                if (part == null) {
                    return Optional.empty();
                }
                named.add(new TableParts.NamedPart(name, part));
            }
        }
        List<PartitionPart> all = named.stream().map(TableParts.NamedPart::part).toList();
        return Optional.of(
                new StoredTable(
                        PartitionPart.joined(record, all), new TableParts(pageNames, named)));
    }

    private StoredTable takeParts(StoredTable table) {
        table.parts().pages().forEach(pages::remove);
        table.parts().partitions().forEach(named -> partitions.remove(named.name()));
        return table;
    }

    Collection<StoredTable> live() {
        return live.values();
    }

    Collection<StoredTable> dropped() {
        return dropped.values();
    }

    /**
     * Returns the dropped tables whose parts are gone. A deposed auto-admin wrote them after its
     * successor had forgotten them.
     */
    List<TableRecord> droppedWithoutParts() {
        return droppedWithoutParts;
    }

    /** Returns the parts that no record will ever name again. */
    List<PartName> unused() {

        return Stream.concat(partitions.keySet().stream(), pages.keySet().stream())
                .filter(name -> !mayYetBeNamed(name))
                .toList();
    }

    /** Returns whether a write of the table's item that names the part may still be in flight. */
    private boolean mayYetBeNamed(PartName name) {
        StoredTable table = live.get(name.table());
        return table != null && name.version() > table.record().version();
    }
}
