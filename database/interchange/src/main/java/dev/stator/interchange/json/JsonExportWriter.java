package dev.stator.interchange.json;

import dev.stator.interchange.ExportRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import java.io.OutputStream;
import tools.jackson.core.JsonGenerator;

/** Writes the records that {@link JsonRecord} reads of an export. */
public final class JsonExportWriter {
    private JsonExportWriter() {}

    /** Writes a record without the end of its line. */
    public static void write(ExportRecord record, OutputStream target) {
        try (JsonGenerator json = JsonWriter.to(target)) {
            json.writeStartObject();
            switch (record) {
                case ExportRecord.Full(Item item) -> write("Item", item, json);
                case ExportRecord.Incremental changed -> {
                    json.writeObjectPropertyStart("Metadata");
                    json.writeName("WriteTimestampMicros");
                    JsonWriter.write(
                            new AttributeValue.N(DecimalNumber.of(changed.timestampMicros())),
                            json);
                    json.writeEndObject();
                    write("Keys", changed.keys(), json);
                    changed.newImage().ifPresent(image -> write("NewImage", image, json));
                    changed.oldImage().ifPresent(image -> write("OldImage", image, json));
                }
            }
            json.writeEndObject();
        }
    }

    private static void write(String name, Item item, JsonGenerator json) {
        json.writeName(name);
        JsonWriter.write(item.attributes(), json);
    }
}
