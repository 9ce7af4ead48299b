package dev.stator.model;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** An item: attributes by name, in the order in which they were given. Immutable. */
public final class Item {
    public static final Item EMPTY = new Item(new LinkedHashMap<>());

    /** Another representation of an item, from which its attributes are decoded on first use. */
    public interface LazyForm {
        AttributesBuilder attributes();

        boolean isEmpty();
    }

    private final @Nullable LazyForm form;

    /**
     * Null until first use. The map's wrapper has final fields, so another thread that sees this
     * reference sees the complete map.
     */
    private @Nullable SequencedMap<String, AttributeValue> attributes;

    /** Negative until first use. A race is harmless, since every thread computes the same size. */
    private int sizeBytes = -1;

    public Item(SequencedMap<String, AttributeValue> attributes) {
        this.form = null;
        this.attributes = AttributesBuilder.frozen(attributes);
    }

    public Item(LazyForm form) {
        this.form = form;
    }

    public static Item of(Map<String, AttributeValue> attributes) {
        return AttributesBuilder.copyOf(attributes).toItem();
    }

    public SequencedMap<String, AttributeValue> attributes() {
        SequencedMap<String, AttributeValue> decoded = attributes;
        if (decoded == null) {
            decoded = AttributesBuilder.frozen(Objects.requireNonNull(form).attributes().release());
            attributes = decoded;
        }
        return decoded;
    }

    /** Returns the representation that backs this item, or null if it was built from attributes. */
    public @Nullable LazyForm form() {
        return form;
    }

    /** Returns the size as DynamoDB counts it; see {@link ItemSize}. */
    int sizeBytes() {
        int size = sizeBytes;
        if (size < 0) {
            size = ItemSize.ofAttributes(attributes());
            sizeBytes = size;
        }
        return size;
    }

    public @Nullable AttributeValue get(String name) {
        return attributes().get(name);
    }

    public boolean isEmpty() {
        return form == null ? attributes().isEmpty() : form.isEmpty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Item that && attributes().equals(that.attributes());
    }

    @Override
    public int hashCode() {
        return attributes().hashCode();
    }

    @Override
    public String toString() {
        return "Item" + attributes();
    }
}
