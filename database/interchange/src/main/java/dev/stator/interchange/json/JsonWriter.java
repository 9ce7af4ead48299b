package dev.stator.interchange.json;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Writes items as DynamoDB JSON, the API's format, which can represent every value. */
public final class JsonWriter {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
                    .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .build();

    private JsonWriter() {}

    /** A generator of compact JSON, which leaves its target open. */
    public static JsonGenerator to(OutputStream target) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), target);
    }

    /** Returns what is written to a generator, in UTF-8. */
    public static byte[] bytes(Consumer<JsonGenerator> writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator target = to(bytes)) {
            writing.accept(target);
        }
        return bytes.toByteArray();
    }

    /** Writes the object that is an item, or the entries of a map. */
    public static void write(Map<String, AttributeValue> attributes, JsonGenerator target) {
        target.writeStartObject();
        for (Map.Entry<String, AttributeValue> attribute : attributes.entrySet()) {
            target.writeName(attribute.getKey());
            write(attribute.getValue(), target);
        }
        target.writeEndObject();
    }

    /** Writes what {@link Documents} has read, as it was. */
    public static void writeDocument(AttributeValue value, JsonGenerator target) {
        switch (value) {
            case AttributeValue.M(var members) -> {
                target.writeStartObject();
                members.forEach((name, member) -> {
                    target.writeName(name);
                    writeDocument(member, target);
                });
                target.writeEndObject();
            }
            case AttributeValue.L list -> {
                target.writeStartArray();
                list.elements().forEach(element -> writeDocument(element, target));
                target.writeEndArray();
            }
            case AttributeValue.S(String text) -> target.writeString(text);
            case AttributeValue.N(DecimalNumber number) -> target.writeNumber(number.value());
            case AttributeValue.Bool(boolean is) -> target.writeBoolean(is);
            case AttributeValue.Null ignored -> target.writeNull();
            case AttributeValue.B ignored -> throw notJson(value);
            case AttributeValue.StringSet ignored -> throw notJson(value);
            case AttributeValue.NumberSet ignored -> throw notJson(value);
            case AttributeValue.BinarySet ignored -> throw notJson(value);
        }
    }

    private static IllegalArgumentException notJson(AttributeValue value) {
        return new IllegalArgumentException("JSON has no " + value.typeName());
    }

    /** Writes a value with its type. */
    public static void write(AttributeValue value, JsonGenerator target) {
        target.writeStartObject();
        target.writeName(value.typeName());
        switch (value) {
            case AttributeValue.S(String text) -> target.writeString(text);
            case AttributeValue.N(DecimalNumber number) -> target.writeString(number.toString());
            case AttributeValue.B(Bytes bytes) -> target.writeBinary(bytes.unsafeArray());
            case AttributeValue.Bool(boolean is) -> target.writeBoolean(is);
            case AttributeValue.Null ignored -> target.writeBoolean(true);
            case AttributeValue.StringSet set -> {
                target.writeStartArray();
                set.members().forEach(target::writeString);
                target.writeEndArray();
            }
            case AttributeValue.NumberSet set -> {
                target.writeStartArray();
                set.members().forEach(member -> target.writeString(member.toString()));
                target.writeEndArray();
            }
            case AttributeValue.BinarySet set -> {
                target.writeStartArray();
                set.members().forEach(member -> target.writeBinary(member.unsafeArray()));
                target.writeEndArray();
            }
            case AttributeValue.L list -> {
                target.writeStartArray();
                list.elements().forEach(element -> write(element, target));
                target.writeEndArray();
            }
            case AttributeValue.M(var entries) -> write(entries, target);
        }
        target.writeEndObject();
    }
}
