package dev.stator.model.key;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where an item is placed: the hash of its partition key, the partition key, the sort key. A
 * partition of a table is a contiguous range of placement keys, ordered as unsigned bytes; items
 * with one partition key stand together, ordered by sort key (ATC'22, section 3).
 *
 * <pre>
 * key  := hash(8 bytes, big-endian) component+      see KeyComponent
 * hash := see KeyHash
 * </pre>
 *
 * <p>Keys are prefix-free, and numerically equal numbers make equal keys. A bound of a range may be
 * any bytes: a hash alone, or a key cut short.
 */
public record PlacementKey(Bytes bytes) implements Comparable<PlacementKey> {
    /** The first of all keys: where the first partition of a table begins. */
    public static final PlacementKey FIRST = new PlacementKey(Bytes.EMPTY);

    public static final int HASH_BYTES = Long.BYTES;

    /** The key of an item in a table without a sort key. */
    public static PlacementKey of(AttributeValue partitionKey) {
        return new PlacementKey(writeCollection(List.of(partitionKey)).toBytes());
    }

    /** The key of an item in a table with a sort key. */
    public static PlacementKey of(AttributeValue partitionKey, AttributeValue sortKey) {
        BinaryWriter writer = writeCollection(List.of(partitionKey));
        KeyComponent.write(writer, sortKey);
        return new PlacementKey(writer.toBytes());
    }

    /**
     * The key of an entry whose partition key has several attributes, or that has more than one
     * value behind it (the sort key of an index, and the key of the table that makes it unique).
     */
    public static PlacementKey of(
            List<AttributeValue> partitionKey, List<AttributeValue> following) {
        BinaryWriter writer = writeCollection(partitionKey);
        for (AttributeValue value : following) {
            KeyComponent.write(writer, value);
        }
        return new PlacementKey(writer.toBytes());
    }

    /** The bound at which the keys with this hash begin. */
    public static PlacementKey atHash(long hash) {
        BinaryWriter writer = new BinaryWriter(HASH_BYTES);
        writer.writeFixed64(hash);
        return new PlacementKey(writer.toBytes());
    }

    /** Writes the prefix that exactly the keys with this partition key share. */
    static BinaryWriter writeCollection(List<AttributeValue> partitionKey) {
        BinaryWriter writer = new BinaryWriter(64);
        writer.writeRaw(KeyHash.of(partitionKey).unsafeArray(), 0, HASH_BYTES);
        for (AttributeValue value : partitionKey) {
            KeyComponent.write(writer, value);
        }
        return writer;
    }

    /** Returns the smallest key above this one, at which the next page begins. */
    public PlacementKey next() {
        return new PlacementKey(Bytes.wrap(Arrays.copyOf(bytes.unsafeArray(), bytes.size() + 1)));
    }

    /**
     * Returns the prefix that identifies the key's item collection. The partition key must have one
     * attribute, as in tables and local indexes.
     *
     * @throws MalformedEncodingException if this is not such a key
     */
    public PlacementKey collection() {
        return collection(1);
    }

    /** Returns the {@link #collection()} of a key whose partition key has so many attributes. */
    public PlacementKey collection(int attributes) {
        BinaryReader reader = new BinaryReader(bytes);
        reader.readFixed64();
        for (int i = 0; i < attributes; i++) {
            KeyComponent.read(reader);
        }
        return new PlacementKey(Bytes.wrap(Arrays.copyOf(bytes.unsafeArray(), reader.position())));
    }

    /** Whether this is a bound that lies inside of no item collection. */
    public boolean isBetweenCollections() {
        return bytes.size() <= HASH_BYTES;
    }

    /** The shortest bound above a lower key and not above this one. */
    public PlacementKey boundAbove(PlacementKey lower) {
        int common = Arrays.mismatch(lower.bytes.unsafeArray(), bytes.unsafeArray());
        return new PlacementKey(Bytes.copyOf(bytes.unsafeArray(), 0, common + 1));
    }

    /** Returns the hash of the partition key. A shorter bound is padded with zeros. */
    public long hash() {
        long hash = 0;
        for (int i = 0; i < HASH_BYTES; i++) {
            hash = hash << Byte.SIZE | (i < bytes.size() ? bytes.at(i) & 0xFF : 0);
        }
        return hash;
    }

    /**
     * The key attributes, in the order of the key schema. Numbers come in canonical form.
     *
     * @throws MalformedEncodingException if this is not the key of an item
     */
    public List<AttributeValue> values() {
        BinaryReader reader = new BinaryReader(bytes);
        reader.readFixed64();
        List<AttributeValue> values = new ArrayList<>(2);
        while (reader.remaining() > 0) {
            values.add(KeyComponent.read(reader));
        }
        return values;
    }

    @Override
    public int compareTo(PlacementKey other) {
        return bytes.compareTo(other.bytes);
    }

    /**
     * This is written by hand, since every request looks keys up and a record's generated method is
     * slower.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PlacementKey that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return bytes.toString();
    }
}
