package dev.stator.protocol.format;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Builds the keys of a node's store. An item's key is its table's id, as eight big-endian bytes,
 * and then its placement key. So a table's items are adjacent and sorted, whatever their
 * partitions. A global index has its own id, and its entries are stored as items.
 *
 * <p>Local index entries, item collection sizes and tombstones use the table's id with a number in
 * its highest byte. They are sorted by placement key too, so a partition owns the same range of
 * them as of the items.
 *
 * <p>The rows of the groups sort above all items. Their keys begin with the group's id, with the
 * highest bit set, and a byte for the kind.
 *
 * <pre>
 * item  := table-id(8) placement-key
 * entry := ordinal(1) table-id(7) placement-key    of the local index in the schema, from 1
 * size  := 64(1) table-id(7) hash partition-key    of an item collection, see PlacementKey
 * tomb  := 65(1) table-id(7) placement-key         in a global table, see Tombstone
 * row   := 2^63 + group-id(8) kind(1) rest
 * rest  := nothing             kind 1: the table metadata
 *        | source-group(8)     kind 2: an index's position in the feed of that partition
 *        | placement-key       kind 3: a transaction's intent on an item
 *        | lsn(8)              kind 4: a change record
 *        | seconds(8) key      kind 5: the expiry time and placement key of an item
 *        | 0(8)                kind 5: the progress of the scan for expiry times
 * </pre>
 *
 * The value of a row is a {@link SealedRow}.
 */
public final class StoreKey {
    private static final int TABLE_ID_BYTES = Long.BYTES;

    /** The highest id, because keys compare as unsigned bytes. */
    private static final long MAX_TABLE_ID = -1;

    private static final int TABLE_ID_BITS = 56;
    private static final int COLLECTION_SIZES = 64;
    private static final int TOMBSTONES = 65;

    private StoreKey() {}

    /**
     * Returns the key prefix of a local index's entries.
     *
     * @param ordinal the index's position in the table's schema, from zero
     */
    public static long localIndex(long tableId, int ordinal) {
        return prefixOf(tableId, ordinal + 1);
    }

    /** Returns the key prefix of a table's item collection sizes. */
    public static long collectionSizes(long tableId) {
        return prefixOf(tableId, COLLECTION_SIZES);
    }

    /** Returns the key prefix of a table's tombstones. */
    public static long tombstones(long tableId) {
        return prefixOf(tableId, TOMBSTONES);
    }

    private static long prefixOf(long tableId, int ordinal) {
        if (tableId >>> TABLE_ID_BITS != 0) {
            throw new IllegalArgumentException("too high an id for a table: " + tableId);
        }
        return (long) ordinal << TABLE_ID_BITS | tableId;
    }

    /**
     * Returns all ranges of a replica: items, index entries, sizes, tombstones and its group's
     * rows.
     */
    public static List<StoreRange> allOf(ReplicaDescriptor replica) {
        List<StoreRange> all = sharedOf(replica);
        all.add(rowsOf(replica.group()));
        return all;
    }

    /** Returns the ranges that a split divides, which are all but the group's rows. */
    public static List<StoreRange> sharedOf(ReplicaDescriptor replica) {
        List<StoreRange> all = new ArrayList<>();
        long tableId = replica.tableId();
        all.add(itemsOf(tableId, replica.range()));
        all.addAll(localIndexesOf(replica).values());
        if (replica.localSchema().isPresent()) {
            all.add(itemsOf(collectionSizes(tableId), replica.range()));
        }
        all.add(itemsOf(tombstones(tableId), replica.range()));
        return all;
    }

    /** Returns a replica's range of each local index, by name. */
    public static SequencedMap<String, StoreRange> localIndexesOf(ReplicaDescriptor replica) {
        SequencedMap<String, StoreRange> ranges = new LinkedHashMap<>();
        for (SecondaryIndex.Local index :
                replica.localSchema().map(TableSchema::localIndexes).orElse(List.of())) {
            ranges.put(
                    index.name(),
                    itemsOf(localIndex(replica.tableId(), ranges.size()), replica.range()));
        }
        return ranges;
    }

    public static byte[] of(long tableId, PlacementKey key) {
        Bytes bytes = key.bytes();
        BinaryWriter writer = new BinaryWriter(TABLE_ID_BYTES + bytes.size());
        writer.writeFixed64(tableId);
        writer.writeRaw(bytes.unsafeArray());
        return writer.toByteArray();
    }

    /** The first store key that a range of the table may hold. */
    public static byte[] from(long tableId, KeyRange range) {
        return of(tableId, range.from());
    }

    /**
     * The first store key above a range of the table: where the range has no end, that of the next
     * table.
     */
    public static byte[] toExclusive(long tableId, KeyRange range) {
        PlacementKey to = range.to();
        if (to != null) {
            return of(tableId, to);
        }
        if (tableId == MAX_TABLE_ID) {
            throw new IllegalArgumentException("no table follows the last id");
        }
        return of(tableId + 1, PlacementKey.FIRST);
    }

    /** All store keys of a range of the table. */
    public static StoreRange itemsOf(long tableId, KeyRange range) {
        return new StoreRange(from(tableId, range), toExclusive(tableId, range));
    }

    /** The placement key in a store key. */
    public static PlacementKey placementKey(byte[] storeKey) {
        if (storeKey.length < TABLE_ID_BYTES) {
            throw new MalformedEncodingException("a store key of " + storeKey.length + " bytes");
        }
        return new PlacementKey(Bytes.copyOf(storeKey, TABLE_ID_BYTES, storeKey.length));
    }

    private static final int METADATA = 1;
    private static final int POSITION = 2;
    private static final int PREPARED = 3;
    private static final int CHANGE = 4;
    private static final int EXPIRY = 5;
    private static final int END = 6;

    /** All rows of a group, the change records included. */
    public static StoreRange rowsOf(GroupId group) {
        return new StoreRange(row(group, METADATA), row(group, END));
    }

    /**
     * Returns the rows that a leader must know before it evaluates anything: table metadata, feed
     * positions and intents.
     */
    public static StoreRange leadershipRowsOf(GroupId group) {
        return new StoreRange(row(group, METADATA), row(group, CHANGE));
    }

    public static byte[] metadata(GroupId group) {
        return row(group, METADATA);
    }

    public static byte[] position(GroupId group, GroupId source) {
        return row(group, POSITION, source.value());
    }

    /** Returns the key of a transaction's intent on an item. */
    public static byte[] prepared(GroupId group, PlacementKey key) {
        return ofItem(row(group, PREPARED), key);
    }

    /** Returns whether this is the key of an intent. */
    public static boolean isPrepared(byte[] row) {
        return row.length >= ROW_BYTES && row[Long.BYTES] == PREPARED;
    }

    /** Returns the key of the item that a {@linkplain #isPrepared prepared} row is about. */
    public static PlacementKey keyOfPrepared(byte[] row) {
        return new PlacementKey(Bytes.copyOf(row, ROW_BYTES, row.length));
    }

    public static byte[] change(GroupId group, long lsn) {
        return row(group, CHANGE, lsn);
    }

    /** The change records above one LSN, up to another one included. */
    public static StoreRange changes(GroupId group, long afterLsn, long toLsn) {
        return new StoreRange(change(group, afterLsn + 1), change(group, toLsn + 1));
    }

    /** Returns the key that records an item's expiry time, in seconds since 1970. */
    public static byte[] expiry(GroupId group, long seconds, PlacementKey key) {
        return ofItem(row(group, EXPIRY, seconds), key);
    }

    /** Returns the range of expiry rows from the given one up to a time, which is excluded. */
    public static StoreRange expiries(GroupId group, Command.Expiry from, long toSeconds) {
        return new StoreRange(
                expiry(group, from.seconds(), from.key()), row(group, EXPIRY, toSeconds));
    }

    /** Returns the range of all expiry rows of a group. */
    public static StoreRange allExpiries(GroupId group) {
        return new StoreRange(row(group, EXPIRY), row(group, END));
    }

    /** Returns the key that holds the progress of the scan for expiry times. */
    public static byte[] expirySearch(GroupId group) {
        return row(group, EXPIRY, 0);
    }

    /** Returns the time in the key of an expiry row. */
    public static long secondsOfExpiry(byte[] row) {
        return new BinaryReader(row, ROW_BYTES, row.length).readFixed64();
    }

    /** Returns the placement key in the key of an expiry row. */
    public static PlacementKey keyOfExpiry(byte[] row) {
        return new PlacementKey(Bytes.copyOf(row, ROW_BYTES + Long.BYTES, row.length));
    }

    /** Whether this is the key of a row, and not of an item. */
    public static boolean isRow(byte[] storeKey) {
        return storeKey.length > 0 && storeKey[0] < 0;
    }

    /** Whether this is the key of an item of a table, or of an entry of a global index. */
    public static boolean isItem(byte[] storeKey) {
        return storeKey.length > 0 && storeKey[0] == 0;
    }

    /** Returns the source group in the key of a feed position, or empty for other rows. */
    public static Optional<GroupId> sourceOf(byte[] row) {
        BinaryReader reader = new BinaryReader(row);
        reader.readFixed64();
        return reader.readByte() == POSITION
                ? Optional.of(new GroupId(reader.readFixed64()))
                : Optional.empty();
    }

    /** The LSN of the change record that has this key. */
    public static long lsnOf(byte[] changeRow) {
        return new BinaryReader(changeRow, ROW_BYTES, changeRow.length).readFixed64();
    }

    private static final int ROW_BYTES = Long.BYTES + 1;

    private static byte[] row(GroupId group, int kind) {
        BinaryWriter writer = new BinaryWriter(ROW_BYTES);
        writer.writeFixed64(Long.MIN_VALUE | group.value());
        writer.writeByte(kind);
        return writer.toByteArray();
    }

    /** The key of a row that is about one item. */
    private static byte[] ofItem(byte[] row, PlacementKey key) {
        BinaryWriter writer = new BinaryWriter(row.length + key.bytes().size());
        writer.writeRaw(row);
        writer.writeRaw(key.bytes().unsafeArray());
        return writer.toByteArray();
    }

    private static byte[] row(GroupId group, int kind, long number) {
        BinaryWriter writer = new BinaryWriter(ROW_BYTES + Long.BYTES);
        writer.writeRaw(row(group, kind));
        writer.writeFixed64(number);
        return writer.toByteArray();
    }
}
