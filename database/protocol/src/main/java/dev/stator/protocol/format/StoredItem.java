package dev.stator.protocol.format;

import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.EncodedItem;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionFields;
import dev.stator.protocol.store.StoreValue;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An item in its stored format: with the time of its last write and its size, so that both are
 * known without decoding the attributes.
 *
 * <pre>
 * 1(1) timestamp(8, microseconds since 1970) size(varint, bytes) item(see ItemCodec) checksum(4)
 * 2(1) timestamp(8) size(varint) version(see VersionFields) item checksum(4)
 * </pre>
 *
 * The checksum is the CRC32C of all that precedes it. It is computed where the item is evaluated
 * and checked wherever the bytes are read, so that it covers the log, the network, the store and
 * the disk in between.
 *
 * <p>In a global table an item has the {@link Version} of its timestamp and its own region. The
 * second format holds any other version. A version without a region was written while the table was
 * not global.
 *
 * <p>The item is encoded or decoded on first use. Owned by one thread.
 */
public final class StoredItem {
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_VERSION = 2;

    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final int TIMESTAMP_AT = 1;

    /** The size of format, timestamp, size, an empty item and checksum. */
    private static final int MIN_BYTES = 1 + Long.BYTES + 1 + 1 + CHECKSUM_BYTES;

    /** The bytes that framing and encoding add to a typical item. */
    private static final int OVERHEAD_BYTES = 64;

    private final long timestampMicros;
    private final int sizeBytes;

    private @Nullable Version version;

    /** The offset of the attributes in the array; zero unless the value was parsed. */
    private int itemAt;

    private @Nullable StoreValue value;
    private @Nullable Item item;

    private StoredItem(long timestampMicros, int sizeBytes) {
        this.timestampMicros = timestampMicros;
        this.sizeBytes = sizeBytes;
    }

    /**
     * @param timestampMicros of its write, in microseconds since 1970
     * @param sizeBytes as capacity and the size limit count it
     */
    public static StoredItem of(Item item, long timestampMicros, int sizeBytes) {
        if (sizeBytes < 0) {
            throw new IllegalArgumentException("a size of " + sizeBytes);
        }
        StoredItem stored = new StoredItem(timestampMicros, sizeBytes);
        stored.item = item;
        return stored;
    }

    /**
     * Checks and takes the stored form, without decoding the attributes.
     *
     * @param bytes must not be modified afterwards
     * @throws MalformedEncodingException if they are damaged or of an unknown version
     */
    public static StoredItem parse(byte[] bytes) {
        return parse(StoreValue.of(bytes));
    }

    /** As {@link #parse(byte[])}, of bytes that may be a part of something larger. */
    public static StoredItem parse(StoreValue value) {
        byte[] bytes = value.array();
        int from = value.from();
        if (value.length() < MIN_BYTES) {
            throw new MalformedEncodingException("a stored item of " + value.length() + " bytes");
        }
        if (bytes[from] != FORMAT && bytes[from] != FORMAT_WITH_VERSION) {
            throw new MalformedEncodingException(
                    "unknown version of a stored item: " + (bytes[from] & 0xFF));
        }
        int end = value.to() - CHECKSUM_BYTES;
        int expected = new BinaryReader(bytes, end, value.to()).readFixed32();
        int actual = checksum(bytes, from, end);
        if (actual != expected) {
            throw new MalformedEncodingException(
                    "a stored item with checksum %08x instead of %08x".formatted(actual, expected));
        }
        BinaryReader reader = new BinaryReader(bytes, from + TIMESTAMP_AT, end);
        StoredItem stored = new StoredItem(reader.readFixed64(), reader.readVarint32());
        if (bytes[from] == FORMAT_WITH_VERSION) {
            stored.version = VersionFields.readVersion(reader);
        }
        stored.itemAt = reader.position();
        stored.value = value;
        return stored;
    }

    /**
     * Stands for a value that {@link #parse} has refused. Its timestamp and size are zero, and
     * {@link #item} fails as the parsing did.
     */
    public static StoredItem unparsed(StoreValue value) {
        StoredItem stored = new StoredItem(0, 0);
        stored.value = value;
        return stored;
    }

    /** Returns the time of the item's last write, in microseconds since 1970. */
    public long timestampMicros() {
        return timestampMicros;
    }

    /** Returns the item's version in a global table, whose replica here is in the given region. */
    public Version version(String ownRegion) {
        if (version == null) {
            return new Version(timestampMicros, ownRegion, false);
        }
        return version.region().isEmpty()
                ? new Version(version.micros(), ownRegion, false)
                : version;
    }

    /** Returns the same item with this version. */
    public StoredItem with(Version wanted, String ownRegion) {
        if (wanted.equals(version(ownRegion))) {
            return this;
        }
        StoredItem stored = of(item(), timestampMicros, sizeBytes);
        stored.version = wanted;
        return stored;
    }

    /** Returns the size that counts for capacity and for the size limit. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /**
     * The attributes.
     *
     * @throws MalformedEncodingException if they cannot be decoded although the checksum is right
     */
    public Item item() {
        Item decoded = item;
        if (decoded == null) {
            decoded = decode();
            item = decoded;
        }
        return decoded;
    }

    /**
     * Returns the item, which is decoded only when an attribute is read.
     *
     * @throws MalformedEncodingException if its structure is malformed. Invalid UTF-8 and duplicate
     *     names, which Stator never writes, are detected only later
     */
    public Item itemAsStored() {
        Item decoded = item;
        if (decoded != null) {
            return decoded;
        }
        StoreValue from = value();
        return new Item(new EncodedItem(from.array(), itemAt, from.to() - CHECKSUM_BYTES));
    }

    /** Decodes at most so many of the first attributes of a parsed item. */
    public Item firstAttributes(int count) {
        return ItemCodec.readFirst(readerOfItem(), count);
    }

    /** Returns the attributes of a parsed item that have these names, and decodes no value. */
    public Item attributes(Predicate<String> names) {
        return ItemCodec.readSome(readerOfItem(), names);
    }

    private BinaryReader readerOfItem() {
        return new BinaryReader(value().array(), itemAt, value().to() - CHECKSUM_BYTES);
    }

    private Item decode() {
        StoreValue from = value();
        int at = itemAt == 0 ? parse(from).itemAt : itemAt;
        BinaryReader reader = new BinaryReader(from.array(), at, from.to() - CHECKSUM_BYTES);
        Item decoded = ItemCodec.readItem(reader);
        reader.expectEnd();
        return decoded;
    }

    /** Returns the encoded bytes, which must not be modified. */
    public byte[] bytes() {
        return value().toArray();
    }

    /** Returns the encoded bytes, which may share a larger array and must not be modified. */
    public StoreValue value() {
        StoreValue encoded = value;
        if (encoded == null) {
            BinaryWriter writer = new BinaryWriter(sizeBytes + OVERHEAD_BYTES);
            writeTo(writer);
            encoded = StoreValue.of(writer.toByteArray());
            value = encoded;
        }
        return encoded;
    }

    /** Writes the stored form, without a length. */
    void writeTo(BinaryWriter writer) {
        StoreValue encoded = value;
        if (encoded != null) {
            writer.writeRaw(encoded.array(), encoded.from(), encoded.length());
            return;
        }
        int start = writer.size();
        writer.writeByte(version == null ? FORMAT : FORMAT_WITH_VERSION);
        writer.writeFixed64(timestampMicros);
        writer.writeVarint(sizeBytes);
        if (version != null) {
            VersionFields.write(writer, version);
        }
        ItemCodec.write(writer, item());
        writer.writeFixed32(checksum(writer.unsafeArray(), start, writer.size()));
    }

    private static int checksum(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }
}
