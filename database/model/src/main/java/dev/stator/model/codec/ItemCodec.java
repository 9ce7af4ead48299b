package dev.stator.model.codec;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.NumberList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Predicate;

/**
 * Items and values as bytes.
 *
 * <p>{@link #encode} and {@link #decode} put a format version first, for bytes that stand alone.
 * {@code write} and {@code read} leave it out, for use inside of a format that has a version of its
 * own. Equal values written in the same order of attributes give equal bytes.
 *
 * <pre>
 * encoded := version(1 byte) item
 * item    := count { name value }        names and strings: varint length, UTF-8
 * value   := tag(1 byte) payload         see {@link ValueTag}
 * </pre>
 */
public final class ItemCodec {
    /** Written first by {@link #encode}; the only version so far. */
    public static final int VERSION = 1;

    /** Deeper nesting is malformed, since the API allows only 32 levels. */
    private static final int MAX_DEPTH = 64;

    /** The size of an entry with an empty name and a value without a payload. */
    private static final int MIN_ENTRY_BYTES = 2;

    private ItemCodec() {}

    public static byte[] encode(Item item) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(VERSION);
        write(writer, item);
        return writer.toByteArray();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws MalformedEncodingException if the bytes are malformed
     */
    public static Item decode(byte[] bytes) {
        return decode(new BinaryReader(bytes));
    }

    /** Reads what {@link #encode} wrote, up to the end of the reader. */
    public static Item decode(BinaryReader reader) {
        int version = reader.readByte();
        if (version != VERSION) {
            throw new MalformedEncodingException("unknown version of an item: " + version);
        }
        Item item = readItem(reader);
        reader.expectEnd();
        return item;
    }

    public static void write(BinaryWriter writer, Item item) {
        if (item.form() instanceof EncodedItem encoded) {
            encoded.writeTo(writer);
            return;
        }
        writeEntries(writer, item.attributes());
    }

    /** Returns how many bytes {@link #write(BinaryWriter, Item)} writes. */
    public static int encodedBytes(Item item) {
        return item.form() instanceof EncodedItem encoded
                ? encoded.length()
                : encode(item).length - 1;
    }

    /** Reads at most so many of an item's first attributes. */
    public static Item readFirst(BinaryReader reader, int attributes) {
        int count = Math.min(attributes, reader.readCount(MIN_ENTRY_BYTES));
        AttributesBuilder first = new AttributesBuilder(count);
        for (int i = 0; i < count; i++) {
            first.put(reader.readString(), readValue(reader));
        }
        return first.toItem();
    }

    public static Item readItem(BinaryReader reader) {
        return readAttributes(reader).toItem();
    }

    /**
     * Like {@link #readItem}, but keeps a copy of the bytes until the attributes are first used. An
     * item of many small values takes fifty times its size once it is decoded.
     */
    public static Item readEncoded(BinaryReader reader) {
        int from = reader.skip(0);
        skipItem(reader);
        byte[] bytes = Arrays.copyOfRange(reader.unsafeArray(), from, reader.skip(0));
        return new Item(new EncodedItem(bytes, 0, bytes.length));
    }

    /** Like {@link #readEncoded}, but keeps only the attributes with these names. */
    public static Item readSome(BinaryReader reader, Predicate<String> names) {
        int all = reader.readCount(MIN_ENTRY_BYTES);
        int[] starts = new int[all];
        int[] lengths = new int[all];
        int count = 0;
        int bytes = 0;
        for (int i = 0; i < all; i++) {
            starts[count] = reader.position();
            boolean isKept = names.test(reader.readString());
            skipValue(reader, 0);
            if (isKept) {
                lengths[count] = reader.position() - starts[count];
                bytes += lengths[count++];
            }
        }
        BinaryWriter item = new BinaryWriter(bytes + Long.BYTES * 2);
        item.writeVarint(count);
        for (int i = 0; i < count; i++) {
            item.writeRaw(reader.unsafeArray(), starts[i], lengths[i]);
        }
        return new Item(new EncodedItem(item.unsafeArray(), 0, item.size()));
    }

    /** Returns the same item in the compact form of {@link #readEncoded}. */
    public static Item encoded(Item item) {
        byte[] bytes = encode(item);
        return new Item(new EncodedItem(bytes, 1, bytes.length));
    }

    static AttributesBuilder readAttributes(BinaryReader reader) {
        return readEntries(reader, 0);
    }

    public static void write(BinaryWriter writer, AttributeValue value) {
        switch (value) {
            case AttributeValue.S(String text) -> {
                writer.writeByte(ValueTag.STRING);
                writer.writeString(text);
            }
            case AttributeValue.N(DecimalNumber number) -> NumberCodec.write(writer, number);
            case AttributeValue.B(Bytes bytes) -> {
                writer.writeByte(ValueTag.BINARY);
                writer.writeBytes(bytes);
            }
            case AttributeValue.Bool(boolean bool) ->
                    writer.writeByte(bool ? ValueTag.TRUE : ValueTag.FALSE);
            case AttributeValue.Null ignored -> writer.writeByte(ValueTag.NULL);
            case AttributeValue.StringSet(SequencedSet<String> members) -> {
                writeHead(writer, ValueTag.STRING_SET, members.size());
                members.forEach(writer::writeString);
            }
            case AttributeValue.NumberSet(SequencedSet<DecimalNumber> members) -> {
                writeHead(writer, ValueTag.NUMBER_SET, members.size());
                members.forEach(member -> NumberCodec.write(writer, member));
            }
            case AttributeValue.BinarySet(SequencedSet<Bytes> members) -> {
                writeHead(writer, ValueTag.BINARY_SET, members.size());
                members.forEach(writer::writeBytes);
            }
            case AttributeValue.L(NumberList numbers) -> {
                writeHead(writer, ValueTag.LIST, numbers.size());
                for (int i = 0; i < numbers.size(); i++) {
                    NumberCodec.write(writer, numbers.unscaled(i), numbers.scale(i));
                }
            }
            case AttributeValue.L(List<AttributeValue> elements) -> {
                writeHead(writer, ValueTag.LIST, elements.size());
                for (AttributeValue element : elements) {
                    write(writer, element);
                }
            }
            case AttributeValue.M(SequencedMap<String, AttributeValue> entries) -> {
                writer.writeByte(ValueTag.MAP);
                writeEntries(writer, entries);
            }
        }
    }

    public static AttributeValue readValue(BinaryReader reader) {
        return readValue(reader, 0);
    }

    private static void writeHead(BinaryWriter writer, int tag, int count) {
        writer.writeByte(tag);
        writer.writeVarint(count);
    }

    private static void writeEntries(
            BinaryWriter writer, SequencedMap<String, AttributeValue> entries) {
        writer.writeVarint(entries.size());
        for (Map.Entry<String, AttributeValue> entry : entries.entrySet()) {
            writer.writeString(entry.getKey());
            write(writer, entry.getValue());
        }
    }

    private static AttributeValue readValue(BinaryReader reader, int depth) {
        if (depth > MAX_DEPTH) {
            throw new MalformedEncodingException("values nested too deep");
        }
        return readAfterTag(reader, reader.readByte(), depth);
    }

    private static AttributeValue readAfterTag(BinaryReader reader, int tag, int depth) {
        return switch (tag) {
            case ValueTag.STRING -> new AttributeValue.S(reader.readString());
            case ValueTag.INTEGER, ValueTag.DECIMAL, ValueTag.BIG_DECIMAL ->
                    new AttributeValue.N(NumberCodec.readAfterTag(reader, tag));
            case ValueTag.BINARY -> new AttributeValue.B(reader.readBytes());
            case ValueTag.FALSE -> new AttributeValue.Bool(false);
            case ValueTag.TRUE -> new AttributeValue.Bool(true);
            case ValueTag.NULL -> AttributeValue.Null.INSTANCE;
            case ValueTag.STRING_SET -> readStringSet(reader);
            case ValueTag.NUMBER_SET -> readNumberSet(reader);
            case ValueTag.BINARY_SET -> readBinarySet(reader);
            case ValueTag.LIST -> readList(reader, depth + 1);
            case ValueTag.MAP -> readEntries(reader, depth + 1).toMap();
            default -> throw new MalformedEncodingException("unknown tag of a value: " + tag);
        };
    }

    private static AttributeValue readStringSet(BinaryReader reader) {
        int count = reader.readCount(1);
        SequencedSet<String> members = LinkedHashSet.newLinkedHashSet(count);
        for (int i = 0; i < count; i++) {
            addNew(members, reader.readString());
        }
        return new AttributeValue.StringSet(members);
    }

    private static AttributeValue readNumberSet(BinaryReader reader) {
        int count = reader.readCount(NumberCodec.MIN_BYTES);
        SequencedSet<DecimalNumber> members = LinkedHashSet.newLinkedHashSet(count);
        for (int i = 0; i < count; i++) {
            addNew(members, NumberCodec.read(reader));
        }
        return new AttributeValue.NumberSet(members);
    }

    private static AttributeValue readBinarySet(BinaryReader reader) {
        int count = reader.readCount(1);
        SequencedSet<Bytes> members = LinkedHashSet.newLinkedHashSet(count);
        for (int i = 0; i < count; i++) {
            addNew(members, reader.readBytes());
        }
        return new AttributeValue.BinarySet(members);
    }

    private static <T> void addNew(SequencedSet<T> members, T member) {
        if (!members.add(member)) {
            throw new MalformedEncodingException("a set with duplicates");
        }
    }

    private static AttributeValue readList(BinaryReader reader, int depth) {
        int count = reader.readCount(1);
        NumberList numbers =
                count < NumberList.SIZE_MIN || depth > MAX_DEPTH
                        ? null
                        : NumberCodec.readList(reader, count);
        if (numbers != null) {
            return new AttributeValue.L(numbers);
        }
        List<AttributeValue> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(readValue(reader, depth));
        }
        return new AttributeValue.L(elements);
    }

    /** Reads an item without decoding its string values. */
    static void visitItem(BinaryReader reader, EncodedItem.Visitor visitor) {
        int count = reader.readCount(MIN_ENTRY_BYTES);
        for (int i = 0; i < count; i++) {
            String name = reader.readString();
            int tag = reader.readByte();
            if (tag == ValueTag.STRING) {
                int length = reader.readCount(1);
                visitor.text(name, reader.unsafeArray(), reader.skip(length), length);
            } else {
                visitor.value(name, readAfterTag(reader, tag, 0));
            }
        }
    }

    /**
     * Skips an item. It checks the structure, but not the contents of names, strings and numbers.
     */
    static void skipItem(BinaryReader reader) {
        skipEntries(reader, 0);
    }

    private static void skipEntries(BinaryReader reader, int depth) {
        for (int left = reader.readCount(MIN_ENTRY_BYTES); left > 0; left--) {
            reader.skip(reader.readCount(1));
            skipValue(reader, depth);
        }
    }

    private static void skipValue(BinaryReader reader, int depth) {
        if (depth > MAX_DEPTH) {
            throw new MalformedEncodingException("values nested too deep");
        }
        int tag = reader.readByte();
        switch (tag) {
            case ValueTag.STRING, ValueTag.BINARY -> reader.skip(reader.readCount(1));
            case ValueTag.FALSE, ValueTag.TRUE, ValueTag.NULL -> {}
            case ValueTag.STRING_SET, ValueTag.BINARY_SET -> {
                for (int left = reader.readCount(1); left > 0; left--) {
                    reader.skip(reader.readCount(1));
                }
            }
            case ValueTag.NUMBER_SET, ValueTag.LIST -> {
                for (int left = reader.readCount(1); left > 0; left--) {
                    skipValue(reader, depth + 1);
                }
            }
            case ValueTag.MAP -> skipEntries(reader, depth + 1);
            default -> NumberCodec.skipAfterTag(reader, tag);
        }
    }

    private static AttributesBuilder readEntries(BinaryReader reader, int depth) {
        int count = reader.readCount(MIN_ENTRY_BYTES);
        AttributesBuilder entries = new AttributesBuilder(count);
        for (int i = 0; i < count; i++) {
            String name = reader.readString();
            if (!entries.put(name, readValue(reader, depth))) {
                throw new MalformedEncodingException("a name that occurs twice");
            }
        }
        return entries;
    }
}
