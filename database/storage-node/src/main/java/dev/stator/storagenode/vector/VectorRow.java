package dev.stator.storagenode.vector;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.VectorSchema;
import dev.stator.model.table.Vectors;
import dev.stator.protocol.format.StoredItem;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an index entry that a search compares.
 *
 * @param key the store key
 * @param filters the {@linkplain SearchFilter#valueOf values} of the inline filters, by their
 *     positions in the search schema
 */
record VectorRow(
        byte[] key, byte[] stored, float[] vector, @Nullable Object[] filters, int sizeBytes) {
    /**
     * @throws MalformedEncodingException if it is no entry of this index
     */
    static VectorRow of(byte[] key, byte[] stored, VectorSchema index) {
        StoredItem entry = StoredItem.parse(stored);
        @Nullable Object[] filters = new Object[index.searchSchema().size()];
        Item first = entry.firstAttributes(1 + filters.length);
        if (!(first.get(index.attribute()) instanceof AttributeValue.B(Bytes encoded))
                || encoded.size() != Float.BYTES * index.dimensions()) {
            throw new MalformedEncodingException("an entry of a vector index without its vector");
        }
        for (int i = 0; i < filters.length; i++) {
            VectorSchema.Element element = index.searchSchema().get(i);
            AttributeValue value = element.isHash() ? null : first.get(element.attribute().name());
            filters[i] = value == null ? null : SearchFilter.valueOf(value);
        }
        return new VectorRow(key, stored, Vectors.decode(encoded), filters, entry.sizeBytes());
    }
}
