package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The tables with point-in-time recovery of which the archive had a restore point when it was last
 * read. The system group holds them from feature level 11 on.
 *
 * @param version rises with every change; zero while there is no item
 * @param sinceMillis the latest time at which one of them had got its point-in-time recovery
 * @param isCheckStalled whether an outage has stalled a check of the objects, which has not ended
 */
public record ProtectedTables(
        long version, long sinceMillis, SortedSet<TableId> tables, boolean isCheckStalled) {
    /** This bound keeps the record within one item. */
    public static final int TABLES_MAX = 100_000;

    private static final AttributeValue.S KIND = new AttributeValue.S("archive");
    private static final AttributeValue.S NAME = new AttributeValue.S("protected");

    /** Has a varint for each table: the distance of its id from the one before. */
    private static final String TABLES = "Tables";

    private static final String SINCE = "Since";
    private static final String CHECK_STALLED = "CheckHeldUp";

    static final RecordFormat<ProtectedTables> FORMAT =
            new RecordFormat<>(
                    PlacementKey.of(KIND, NAME),
                    new ProtectedTables(0, 0, new TreeSet<>(), false),
                    ProtectedTables::decode,
                    ProtectedTables::encode,
                    record -> SystemItems.hasVersion(record.version()));

    public ProtectedTables {
        tables = Collections.unmodifiableSortedSet(new TreeSet<>(tables));
    }

    /**
     * Returns whether the table is listed, and its point-in-time recovery was not disabled and
     * enabled again since.
     */
    public boolean has(TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        return tables.contains(table.id())
                && recovery != null
                && recovery.sinceMillis() <= sinceMillis;
    }

    private Item encode(String writeId) {
        BinaryWriter out = new BinaryWriter();
        long last = 0;
        for (TableId table : tables) {
            out.writeVarint(table.value() - last);
            last = table.value();
        }
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, KIND);
        item.put(SystemItems.SORT_KEY, NAME);
        item.put(TABLES, new AttributeValue.B(out.toBytes()));
        item.put(SINCE, SystemItems.number(sinceMillis));
        if (isCheckStalled) {
            item.put(CHECK_STALLED, SystemItems.number(1));
        }
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(version));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    private static ProtectedTables decode(Item item) {
        SortedSet<TableId> tables = new TreeSet<>();
        if (item.get(TABLES) instanceof AttributeValue.B(Bytes bytes)) {
            BinaryReader in = new BinaryReader(bytes);
            long last = 0;
            while (in.remaining() > 0) {
                last += in.readVarint();
                tables.add(new TableId(last));
            }
        }
        return new ProtectedTables(
                SystemItems.number(item, SystemItems.RECORD_VERSION),
                SystemItems.number(item, SINCE),
                tables,
                item.get(CHECK_STALLED) != null);
    }
}
