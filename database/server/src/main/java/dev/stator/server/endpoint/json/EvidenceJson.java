package dev.stator.server.endpoint.json;

import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreWrite;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes the rows that the scrub keeps as evidence: one JSON object on each line. */
public final class EvidenceJson {
    private static final JsonFactory FACTORY = JsonFactory.builder().rootValueSeparator("").build();

    private EvidenceJson() {}

    /**
     * @param rows a delete stands for a row that the replica lacked, and gets no value
     */
    public static byte[] of(List<StoreWrite> rows) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            for (StoreWrite row : rows) {
                out.writeStartObject();
                out.writeStringProperty("Key", HexFormat.of().formatHex(row.key()));
                if (row instanceof StoreWrite.Put put) {
                    out.writeStringProperty(
                            "Value", Base64.getEncoder().encodeToString(put.value().toArray()));
                    ItemWriter.writeOptional("Item", itemIn(put), out);
                }
                out.writeEndObject();
                out.writeRaw('\n');
            }
        }
        return bytes.toByteArray();
    }

    private static Optional<Item> itemIn(StoreWrite.Put row) {
        try {
            return StoreKey.isItem(row.key())
                    ? Optional.of(StoredItem.parse(row.value()).item())
                    : Optional.empty();
        } catch (MalformedEncodingException e) {
            return Optional.empty(); // A corrupt row is shown only as bytes.
        }
    }
}
