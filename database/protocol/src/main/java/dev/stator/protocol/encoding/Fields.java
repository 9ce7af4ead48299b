package dev.stator.protocol.encoding;

import dev.stator.generator.BytesMin;
import dev.stator.generator.Signed;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableDescriptorCodec;
import dev.stator.model.table.TableSchema;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fields that hand-written and derived codecs share: ids, keys, items, units, lists,
 * maps and optional values.
 */
public final class Fields {
    public static final int NODE_BYTES = 16;

    /** A table is far longer than this; it bounds allocation well enough. */
    private static final int TABLE_BYTES_MIN = 16;

    /** Far above any rate, and far enough below the largest double that sums stay finite. */
    private static final double UNITS_MAX = 1e30;

    private static final EnumCode<Member.Role> MEMBER_ROLES =
            EnumCode.of(List.of(Member.Role.STORAGE, Member.Role.LOG, Member.Role.ABSENT));

    private Fields() {}

    public static void writeNode(BinaryWriter writer, NodeId node) {
        writer.writeFixed64(node.high());
        writer.writeFixed64(node.low());
    }

    @BytesMin(NODE_BYTES)
    public static NodeId readNode(BinaryReader reader) {
        return new NodeId(reader.readFixed64(), reader.readFixed64());
    }

    /** Writes nothing, because the lag is not stored. */
    @SuppressWarnings("UnusedVariable")
    public static void writeLag(BinaryWriter writer, ReplicationCall.Lag lag) {}

    @SuppressWarnings("UnusedVariable")
    @BytesMin(0)
    public static ReplicationCall.Lag readLag(BinaryReader reader) {
        return ReplicationCall.Lag.NONE;
    }

    public static void writeGroup(BinaryWriter writer, GroupId group) {
        writer.writeVarint(group.value());
    }

    public static GroupId readGroup(BinaryReader reader) {
        return new GroupId(reader.readVarint());
    }

    public static void writeInstant(BinaryWriter writer, Instant instant) {
        writer.writeZigzag(instant.toEpochMilli());
    }

    public static Instant readInstant(BinaryReader reader) {
        return Instant.ofEpochMilli(reader.readZigzag());
    }

    public static void writeBallot(BinaryWriter writer, Ballot ballot) {
        writer.writeVarint(ballot.round());
        writeNode(writer, ballot.owner());
    }

    @BytesMin(1 + NODE_BYTES)
    public static Ballot readBallot(BinaryReader reader) {
        return new Ballot(reader.readVarint(), readNode(reader));
    }

    public static void writeRole(BinaryWriter writer, Member.Role role) {
        MEMBER_ROLES.write(writer, role);
    }

    public static Member.Role readRole(BinaryReader reader) {
        return MEMBER_ROLES.read(reader);
    }

    public static void writeKey(BinaryWriter writer, PlacementKey key) {
        writer.writeBytes(key.bytes());
    }

    public static PlacementKey readKey(BinaryReader reader) {
        return new PlacementKey(reader.readBytes());
    }

    public static void writeRange(BinaryWriter writer, KeyRange range) {
        writeKey(writer, range.from());
        writeNullable(writer, range.to(), Fields::writeKey);
    }

    @BytesMin(2)
    public static KeyRange readRange(BinaryReader reader) {
        PlacementKey from = readKey(reader);
        PlacementKey to = readNullable(reader, Fields::readKey);
        if (to != null && from.compareTo(to) > 0) {
            throw new MalformedEncodingException("a range that ends before it begins");
        }
        return new KeyRange(from, to);
    }

    /** A table in the form of its item, which has a version of its own. */
    public static void writeTable(BinaryWriter writer, TableDescriptor table) {
        ItemCodec.write(writer, TableDescriptorCodec.toItem(table));
    }

    @BytesMin(TABLE_BYTES_MIN)
    public static TableDescriptor readTable(BinaryReader reader) {
        return TableDescriptorCodec.fromItem(ItemCodec.readItem(reader));
    }

    public static void writeSchema(BinaryWriter writer, TableSchema schema) {
        ItemCodec.write(writer, TableDescriptorCodec.toItem(schema));
    }

    public static TableSchema readSchema(BinaryReader reader) {
        return TableDescriptorCodec.schemaFromItem(ItemCodec.readItem(reader));
    }

    public static void writeDefinition(BinaryWriter writer, TableDefinition definition) {
        ItemCodec.write(writer, TableDescriptorCodec.toItem(definition));
    }

    public static TableDefinition readDefinition(BinaryReader reader) {
        return TableDescriptorCodec.definitionFromItem(ItemCodec.readItem(reader));
    }

    /** Every double of a message is a number of capacity units, in IEEE 754. */
    public static void writeUnits(BinaryWriter writer, double units) {
        writer.writeFixed64(Double.doubleToLongBits(units));
    }

    @BytesMin(Double.BYTES)
    public static double readUnits(BinaryReader reader) {
        double units = readSignedUnits(reader);
        if (units < 0) {
            throw new MalformedEncodingException("a negative number of units: " + units);
        }
        return units;
    }

    @Signed
    public static void writeSignedUnits(BinaryWriter writer, double units) {
        writeUnits(writer, units);
    }

    @Signed
    @BytesMin(Double.BYTES)
    public static double readSignedUnits(BinaryReader reader) {
        double units = Double.longBitsToDouble(reader.readFixed64());
        if (Double.isNaN(units) || Math.abs(units) > UNITS_MAX) {
            throw new MalformedEncodingException("not a number of units: " + units);
        }
        return units;
    }

    public static void writePresentItem(BinaryWriter writer, Item item) {
        ItemCodec.write(writer, item);
    }

    public static Item readPresentItem(BinaryReader reader) {
        return ItemCodec.readItem(reader);
    }

    public static void writeItem(BinaryWriter writer, Optional<Item> item) {
        writeOptional(writer, item, ItemCodec::write);
    }

    public static Optional<Item> readItem(BinaryReader reader) {
        return readOptional(reader, ItemCodec::readItem);
    }

    public static <T> void writeList(
            BinaryWriter writer, List<T> list, BiConsumer<BinaryWriter, T> element) {
        writer.writeVarint(list.size());
        for (T value : list) {
            element.accept(writer, value);
        }
    }

    /**
     * Reads a list.
     *
     * @param minBytesEach the smallest size of an element, which bounds the allocation for a
     *     corrupt count
     */
    public static <T> List<T> readList(
            BinaryReader reader, int minBytesEach, Function<BinaryReader, T> element) {
        int count = reader.readCount(minBytesEach);
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.apply(reader));
        }
        return list;
    }

    public static <K, V> void writeMap(
            BinaryWriter writer,
            SequencedMap<K, V> map,
            BiConsumer<BinaryWriter, K> key,
            BiConsumer<BinaryWriter, V> value) {
        writer.writeVarint(map.size());
        for (Map.Entry<K, V> entry : map.entrySet()) {
            key.accept(writer, entry.getKey());
            value.accept(writer, entry.getValue());
        }
    }

    public static <K, V> SequencedMap<K, V> readMap(
            BinaryReader reader,
            int minBytesEach,
            Function<BinaryReader, K> key,
            Function<BinaryReader, V> value) {
        int count = reader.readCount(minBytesEach);
        SequencedMap<K, V> map = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            if (map.put(key.apply(reader), value.apply(reader)) != null) {
                throw new MalformedEncodingException("a key that occurs twice");
            }
        }
        return map;
    }

    public static <T> void writeOptional(
            BinaryWriter writer, Optional<T> value, BiConsumer<BinaryWriter, T> write) {
        writer.writeBoolean(value.isPresent());
        if (value.isPresent()) {
            write.accept(writer, value.get());
        }
    }

    public static <T> Optional<T> readOptional(
            BinaryReader reader, Function<BinaryReader, T> read) {
        return reader.readBoolean() ? Optional.of(read.apply(reader)) : Optional.empty();
    }

    public static <T> void writeNullable(
            BinaryWriter writer, @Nullable T value, BiConsumer<BinaryWriter, T> write) {
        writer.writeBoolean(value != null);
        if (value != null) {
            write.accept(writer, value);
        }
    }

    public static <T> @Nullable T readNullable(
            BinaryReader reader, Function<BinaryReader, T> read) {
        return reader.readBoolean() ? read.apply(reader) : null;
    }

    public static MalformedEncodingException unknown(String what, int number) {
        return new MalformedEncodingException("unknown " + what + ": " + number);
    }
}
