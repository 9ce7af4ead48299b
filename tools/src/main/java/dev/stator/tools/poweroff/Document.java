package dev.stator.tools.poweroff;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Documents;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypedValues;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.ItemForm;
import dev.stator.tools.cluster.FindingException;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The JSON of an answer, or a part of it. A part that is missing reads as empty. */
record Document(@Nullable AttributeValue value) {

    static Document of(byte[] json) throws FindingException {
        try {
            return new Document(Documents.read(json));
        } catch (Documents.MalformedException e) {
            throw new FindingException("no answer of the API: " + new String(json, UTF_8));
        }
    }

    /** Returns attributes in the JSON of the API. */
    static String json(Map<String, AttributeValue> attributes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator target = JsonWriter.to(bytes)) {
            JsonWriter.write(attributes, target);
        }
        return bytes.toString(UTF_8);
    }

    Document get(String member) {
        return new Document(
                value instanceof AttributeValue.M(var members) ? members.get(member) : null);
    }

    boolean isPresent() {
        return value != null;
    }

    String text() {
        return value instanceof AttributeValue.S(String text) ? text : "";
    }

    long number() {
        return value instanceof AttributeValue.N(var number) ? number.value().longValue() : 0;
    }

    List<Document> elements() {
        return value instanceof AttributeValue.L(var elements)
                ? elements.stream().map(Document::new).toList()
                : List.of();
    }

    Optional<Item> itemIfPresent() throws FindingException {
        return isPresent() ? Optional.of(item()) : Optional.empty();
    }

    Item item() throws FindingException {
        try {
            if (value instanceof AttributeValue.M(var attributes)) {
                Item item = TypedValues.item(attributes);
                if (ItemForm.isUndamaged(item)) {
                    return item;
                }
            }
        } catch (TypedValues.NotTypedException e) {
            // The finding below shows it as it is.
        }
        throw new FindingException("an item that nobody has written: " + value);
    }
}
