package dev.stator.model.codec;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;

/**
 * An item as {@link ItemCodec} writes it. Most items that are read are answered as they are: their
 * texts go from here to the answer, and never become strings.
 */
public final class EncodedItem implements Item.LazyForm {
    private final byte[] array;
    private final int from;
    private final int to;

    /** Takes the attributes, in their order. */
    public interface Visitor {
        /**
         * An attribute that is a text.
         *
         * @param utf8 has it from an index on; never to be changed
         */
        void text(String name, byte[] utf8, int from, int length);

        void value(String name, AttributeValue value);
    }

    /**
     * An item in {@code array[from, to)}, which nobody changes any more.
     *
     * @throws MalformedEncodingException if it does not have the form of one; texts are not looked
     *     into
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
