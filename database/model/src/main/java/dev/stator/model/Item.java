package dev.stator.model;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** An item: attributes by name, in the order in which they were given. Immutable. */
public final class Item {
    public static final Item EMPTY = new Item(new LinkedHashMap<>());

    /** An item in another form, of which its attributes are made once somebody asks for them. */
    public interface LazyForm {
        AttributesBuilder attributes();

        boolean isEmpty();
    }

    private final @Nullable LazyForm form;

    /**
     * Null until somebody asks. What is behind the reference is final, so that whoever finds one
     * made by another thread finds it whole.
     */
    private @Nullable SequencedMap<String, AttributeValue> attributes;

    /** Negative until somebody asks; whoever does finds the same. */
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

    /** What it was made from, where that is not its attributes. */
    public @Nullable LazyForm form() {
        return form;
    }

    /** As the service counts it, see {@link ItemSize}. */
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
