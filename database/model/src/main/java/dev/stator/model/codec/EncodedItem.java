package dev.stator.model.codec;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;

/**
 * An item as {@link ItemCodec} writes it. Most items that are read are returned unchanged, so their
 * strings are copied from here into the response without being decoded.
 */
public final class EncodedItem implements Item.LazyForm {
    private final byte[] array;
    private final int from;
    private final int to;

    /** Takes the attributes, in their order. */
    public interface Visitor {
        /**
         * Receives a string attribute.
         *
         * @param utf8 holds the value at {@code from}; it must not be changed
         */
        void text(String name, byte[] utf8, int from, int length);

        void value(String name, AttributeValue value);
    }

    /**
     * Wraps the item in {@code array[from, to)}, which must not change afterwards.
     *
     * @throws MalformedEncodingException if its structure is invalid; strings are not checked
     */
    public EncodedItem(byte[] array, int from, int to) {
        this.array = array;
        this.from = from;
        this.to = to;
        BinaryReader reader = reader();
        ItemCodec.skipItem(reader);
        reader.expectEnd();
    }

    private BinaryReader reader() {
        return new BinaryReader(array, from, to);
    }

    @Override
    public AttributesBuilder attributes() {
        return ItemCodec.readAttributes(reader());
    }

    @Override
    public boolean isEmpty() {
        return reader().readVarint() == 0;
    }

    public void visit(Visitor visitor) {
        ItemCodec.visitItem(reader(), visitor);
    }

    int length() {
        return to - from;
    }

    void writeTo(BinaryWriter writer) {
        writer.writeRaw(array, from, to - from);
    }
}
