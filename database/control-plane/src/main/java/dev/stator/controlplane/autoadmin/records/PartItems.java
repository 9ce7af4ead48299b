package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.key.XxHash64;
import dev.stator.model.table.TableDescriptorCodec;
import dev.stator.model.table.TableId;
import dev.stator.protocol.streams.StreamShardSequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the items that hold the partitions of tables. This is a stored format: every earlier
 * version must stay readable.
 *
 * <pre>
 * pk "part"   sk table "/" ("PARTITION" | "PAGE") "/" number "/" version "/" hash   (PartName)
 *
 * partition   Owner; TableDescriptorCodec's attributes of a partition;
 *             Shards: for each stream that all partitions know, its position among the table's
 *             Streams, and one entry of Bounds (StreamItems)
 * page        Partitions: names
 * names       binary: count, then number, version (varints) and hash (8 bytes) of each
 * </pre>
 *
 * The item of a table holds the names of its pages in the attribute Pages.
 */
final class PartItems {
    static final String PAGES = "Pages";

    private static final AttributeValue.S PARTS = new AttributeValue.S("part");
    private static final String OWNER = "Owner";
    private static final String SHARDS = "Shards";
    private static final String STREAM = "Stream";
    private static final String BOUNDS = "Bounds";
    private static final String PARTITIONS = "Partitions";

    private static final int NAME_FIELDS = 5;
    private static final int NAME_BYTES_MIN = 2 + Long.BYTES;

    /** No stream has this time of creation, so every stream shard's time is written out. */
    private static final long NEVER = -1;

    /** The condition that the item exists. */
    static final Condition PRESENT =
            new Condition.AttributeExists(DocumentPath.of(SystemItems.PARTITION_KEY));

    private PartItems() {}

    static KeyRange all() {
        return ItemCollection.of(PARTS).all();
    }

    static PlacementKey key(PartName name) {
        return PlacementKey.of(PARTS, sortKey(name));
    }

    private static AttributeValue.S sortKey(PartName name) {
        return new AttributeValue.S(
                name.table().value()
                        + "/"
                        + name.kind()
                        + "/"
                        + name.number()
                        + "/"
                        + name.version()
                        + "/"
                        + Long.toHexString(name.hash()));
    }

    /**
     * Returns the name of the part that an item holds.
     *
     * @throws MalformedEncodingException if the item is not a part
     */
    static PartName nameOf(Item item) {
        String sortKey = SystemItems.sortKey(item);
        String[] fields = sortKey.split("/", -1);
        if (fields.length != NAME_FIELDS) {
            throw new MalformedEncodingException("not the name of a part: " + sortKey);
        }
        try {
            return new PartName(
                    new TableId(Long.parseLong(fields[0])),
                    PartName.Kind.valueOf(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    HexFormat.fromHexDigitsToLong(fields[4]));
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("not the name of a part: " + sortKey, e);
        }
    }

    /** Returns the name of a part with this content, written for this version of the record. */
    static PartName name(TableRecord record, PartName.Kind kind, long number, Item content) {
        byte[] bytes = ItemCodec.encode(content);
        return new PartName(
                record.id(), kind, number, record.version(), XxHash64.hash(bytes, 0, bytes.length));
    }

    /** Returns the item that stores the content under this name. */
    static Item item(PartName name, Item content) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, PARTS);
        item.put(SystemItems.SORT_KEY, sortKey(name));
        content.attributes().forEach(item::put);
        return item.toItem();
    }

    static Item content(PartitionPart part) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(OWNER, SystemItems.number(part.owner().value()));
        TableDescriptorCodec.toItem(part.partition()).attributes().forEach(item::put);
        List<AttributeValue> shards = new ArrayList<>();
        part.shards()
                .forEach((stream, sequence) -> {
                    AttributesBuilder entry = new AttributesBuilder(2);
                    entry.put(STREAM, SystemItems.number(stream));
                    entry.put(BOUNDS, StreamItems.encodeBounds(NEVER, List.of(sequence)));
                    shards.add(entry.toMap());
                });
        item.put(SHARDS, new AttributeValue.L(shards));
        return item.toItem();
    }

    static PartitionPart decodePartition(Item item) {
        SortedMap<Integer, StreamShardSequence> shards = new TreeMap<>();
        for (AttributeValue element : SystemItems.list(item, SHARDS)) {
            if (!(element instanceof AttributeValue.M(var attributes))) {
                throw new MalformedEncodingException("not the shards of a stream");
            }
            Item entry = new Item(attributes);
            int stream = Math.toIntExact(SystemItems.number(entry, STREAM));
            StreamItems.decodeBounds(NEVER, SystemItems.list(entry, BOUNDS))
                    .forEach(sequence -> shards.put(stream, sequence));
        }
        return new PartitionPart(
                new TableId(SystemItems.number(item, OWNER)),
                TableDescriptorCodec.partitionFromItem(item),
                shards.isEmpty() ? Collections.emptySortedMap() : shards);
    }

    static Item content(List<PartName> page) {
        AttributesBuilder item = new AttributesBuilder(1);
        item.put(PARTITIONS, encode(page));
        return item.toItem();
    }

    static List<PartName> decodePage(TableId table, Item item) {
        return decode(table, PartName.Kind.PARTITION, item.get(PARTITIONS));
    }

    /**
     * Returns the pages that a table's item names; none if the item holds the partitions itself.
     */
    static List<PartName> pagesOf(TableId table, Item item) {
        return item.get(PAGES) == null
                ? List.of()
                : decode(table, PartName.Kind.PAGE, item.get(PAGES));
    }

    static AttributeValue encode(List<PartName> names) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeVarint(names.size());
        for (PartName name : names) {
            writer.writeVarint(name.number());
            writer.writeVarint(name.version());
            writer.writeFixed64(name.hash());
        }
        return new AttributeValue.B(writer.toBytes());
    }

    private static List<PartName> decode(
            TableId table, PartName.Kind kind, @Nullable AttributeValue encoded) {
        if (!(encoded instanceof AttributeValue.B(Bytes bytes))) {
            throw new MalformedEncodingException("not the names of parts");
        }
        BinaryReader reader = new BinaryReader(bytes);
        int count = reader.readCount(NAME_BYTES_MIN);
        List<PartName> names = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            names.add(
                    new PartName(
                            table,
                            kind,
                            reader.readVarint(),
                            reader.readVarint(),
                            reader.readFixed64()));
        }
        reader.expectEnd();
        return names;
    }
}
