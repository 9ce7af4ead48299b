package dev.stator.server.endpoint.json;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.Utf8;
import dev.stator.model.codec.EncodedItem;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;

/** Writes items and attribute values. */
final class ItemWriter {
    private static final SerializedString S = new SerializedString("S");
    private static final SerializedString N = new SerializedString("N");
    private static final SerializedString B = new SerializedString("B");
    private static final SerializedString BOOL = new SerializedString("BOOL");
    private static final SerializedString NULL = new SerializedString("NULL");
    private static final SerializedString SS = new SerializedString("SS");
    private static final SerializedString NS = new SerializedString("NS");
    private static final SerializedString BS = new SerializedString("BS");
    private static final SerializedString L = new SerializedString("L");
    private static final SerializedString M = new SerializedString("M");

    private static final int LONG_TEXT_CHARS = 64;

    private ItemWriter() {}

    static void writeOptional(String name, Optional<Item> item, JsonGenerator out) {
        if (item.isPresent()) {
            write(name, item.get(), out);
        }
    }

    static void write(String name, Item item, JsonGenerator out) {
        out.writeName(name);
        write(item, out);
    }

    private static void write(Item item, JsonGenerator out) {
        if (item.form() instanceof EncodedItem encoded) {
            out.writeStartObject();
            encoded.visit(new EncodedWriter(out));
            out.writeEndObject();
        } else {
            writeEntries(item.attributes(), out);
        }
    }

    /** Writes attributes that have not been decoded. */
    private record EncodedWriter(JsonGenerator out) implements EncodedItem.Visitor {
        @Override
        public void text(String name, byte[] utf8, int from, int length) {
            out.writeName(name);
            out.writeStartObject();
            out.writeName(S);
            writeUtf8(utf8, from, length, out);
            out.writeEndObject();
        }

        @Override
        public void value(String name, AttributeValue value) {
            out.writeName(name);
            writeValue(value, out);
        }
    }

    static void writeList(String name, List<Item> items, JsonGenerator out) {
        out.writeArrayPropertyStart(name);
        for (Item item : items) {
            write(item, out);
        }
        out.writeEndArray();
    }

    private static void writeEntries(
            SequencedMap<String, AttributeValue> entries, JsonGenerator out) {
        out.writeStartObject();
        for (Map.Entry<String, AttributeValue> entry : entries.entrySet()) {
            out.writeName(entry.getKey());
            writeValue(entry.getValue(), out);
        }
        out.writeEndObject();
    }

    static void writeValue(AttributeValue value, JsonGenerator out) {
        out.writeStartObject();
        switch (value) {
            case AttributeValue.S(String text) -> {
                out.writeName(S);
                writeText(text, out);
            }
            case AttributeValue.N(DecimalNumber number) -> {
                out.writeName(N);
                writeNumber(number, out);
            }
            case AttributeValue.B(Bytes bytes) -> {
                out.writeName(B);
                writeBytes(bytes, out);
            }
            case AttributeValue.Bool(boolean bool) -> {
                out.writeName(BOOL);
                out.writeBoolean(bool);
            }
            case AttributeValue.Null() -> {
                out.writeName(NULL);
                out.writeBoolean(true);
            }
            case AttributeValue.L(List<AttributeValue> elements) -> writeElements(elements, out);
            case AttributeValue.M(SequencedMap<String, AttributeValue> entries) -> {
                out.writeName(M);
                writeEntries(entries, out);
            }
            case AttributeValue.StringSet set -> writeSet(set, out);
            case AttributeValue.NumberSet set -> writeSet(set, out);
            case AttributeValue.BinarySet set -> writeSet(set, out);
        }
        out.writeEndObject();
    }

    private static void writeNumber(DecimalNumber number, JsonGenerator out) {
        out.writeString(
                out instanceof ShortNumbers ? ShortNumbers.textOf(number) : number.toString());
    }

    /**
     * Writes a string. A long one is first encoded as UTF-8, which is much faster to produce and to
     * scan for escapes.
     */
    private static void writeText(String text, JsonGenerator out) {
        if (text.length() < LONG_TEXT_CHARS) {
            out.writeString(text);
            return;
        }
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        writeUtf8(utf8, 0, utf8.length, out);
    }

    /** Most texts have nothing that needs escapes, and are copied as they are. */
    private static void writeUtf8(byte[] utf8, int from, int length, JsonGenerator out) {
        if (JsonEscapes.areNeeded(utf8, from, length)) {
            out.writeUTF8String(utf8, from, length);
        } else {
            out.writeRawUTF8String(utf8, from, length);
        }
    }

    private static void writeElements(List<AttributeValue> elements, JsonGenerator out) {
        out.writeName(L);
        out.writeStartArray();
        for (AttributeValue element : elements) {
            writeValue(element, out);
        }
        out.writeEndArray();
    }

    /**
     * Sorts the members of a set. DynamoDB returns them sorted, and not in the order in which they
     * were written.
     */
    private static <T> Collection<T> ordered(Collection<T> members, Comparator<T> order) {
        return members.size() < 2 ? members : members.stream().sorted(order).toList();
    }

    private static void writeSet(AttributeValue.StringSet set, JsonGenerator out) {
        out.writeName(SS);
        out.writeStartArray();
        for (String member : ordered(set.members(), Utf8::compare)) {
            writeText(member, out);
        }
        out.writeEndArray();
    }

    private static void writeSet(AttributeValue.NumberSet set, JsonGenerator out) {
        out.writeName(NS);
        out.writeStartArray();
        for (DecimalNumber member : ordered(set.members(), Comparator.naturalOrder())) {
            writeNumber(member, out);
        }
        out.writeEndArray();
    }

    private static void writeSet(AttributeValue.BinarySet set, JsonGenerator out) {
        out.writeName(BS);
        out.writeStartArray();
        for (Bytes member : ordered(set.members(), Comparator.naturalOrder())) {
            writeBytes(member, out);
        }
        out.writeEndArray();
    }

    private static void writeBytes(Bytes bytes, JsonGenerator out) {
        out.writeBinary(bytes.unsafeArray());
    }
}
