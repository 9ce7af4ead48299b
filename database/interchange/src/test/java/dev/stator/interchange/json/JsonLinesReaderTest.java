package dev.stator.interchange.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.Change;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.text.LookaheadBuffer;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.validation.Numbers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JsonLinesReaderTest {
    private static final Item ONE = Item.of(Map.of("id", new AttributeValue.S("1")));

    private static final TypeOverrides TYPES = new TypeOverrides(Set.of("text"), Set.of("number"));

    private static List<ItemRecord> read(String text) throws IOException {
        List<ItemRecord> records = new ArrayList<>();
        try (JsonLinesReader reader =
                new JsonLinesReader(new ByteArrayInputStream(text.getBytes(UTF_8)), "f", TYPES)) {
            for (ItemRecord next = reader.next(); next != null; next = reader.next()) {
                records.add(next);
            }
        }
        return records;
    }

    private static Change change(String line) throws IOException, BadRecordException {
        return read(line).getFirst().change();
    }

    @Test
    void linesAreRecordsAndBlankOnesAreNothing() throws Exception {
        List<ItemRecord> records = read("{\"id\":\"1\"}\r\n\n  \t\n  {\"id\":\"1\"}");
        assertThat(records).hasSize(2);
        assertThat(records.getFirst().position()).hasToString("f:1:1");
        assertThat(records.getLast().position()).hasToString("f:4:3");
        assertThat(records.getLast().change()).isEqualTo(new Change.Put(ONE));
    }

    @Test
    void aLineLongerThanTheBufferIsWhole() throws Exception {
        String text = "x".repeat(1 << 20);
        List<ItemRecord> records = read("{\"id\":\"" + text + "\"}\n{\"id\":\"1\"}\n");
        assertThat(records.getFirst().change().attributes().get("id"))
                .isEqualTo(new AttributeValue.S(text));
        assertThat(records.getLast().change()).isEqualTo(new Change.Put(ONE));
    }

    @Test
    void aLineBeyondTheLimitIsRefusedAlone() throws Exception {
        String text = "x".repeat(LookaheadBuffer.RECORD_BYTES_MAX);
        List<ItemRecord> records = read("{\"id\":\"" + text + "\"}\n{\"id\":\"1\"}\n");
        assertThatThrownBy(() -> records.getFirst().change()).hasMessageContaining("16 MB");
        assertThat(records.getLast().change()).isEqualTo(new Change.Put(ONE));
    }

    @Test
    void plainValuesHaveTheTypesOfJson() throws Exception {
        Item item =
                change("{\"id\":\"1\",\"n\":1.50,\"b\":true,\"z\":null,\"l\":[{\"S\":\"x\"}]}")
                        .attributes();
        assertThat(item.get("n")).isEqualTo(new AttributeValue.N(Numbers.parse("1.5")));
        assertThat(item.get("b")).isEqualTo(new AttributeValue.Bool(true));
        assertThat(item.get("z")).isEqualTo(AttributeValue.Null.INSTANCE);
        assertThat(item.get("l"))
                .isEqualTo(
                        new AttributeValue.L(
                                List.of(
                                        AttributeValue.M.of(
                                                Map.of("S", new AttributeValue.S("x"))))));
    }

    @Test
    void aTypeThatIsAskedForWins() throws Exception {
        String digits = "1234567890".repeat(4);
        Item item = change("{\"text\":" + digits + ",\"number\":\"1.50\"}").attributes();
        assertThat(item.get("text")).isEqualTo(new AttributeValue.S(digits));
        assertThat(item.get("number")).isEqualTo(new AttributeValue.N(Numbers.parse("1.5")));
        assertBad(
                "{\"id\":\"1\",\"n\":9" + digits.replace('0', '1') + "}",
                "f:1:15",
                "38 significant digits");
    }

    @Test
    void typedValuesAreRecognisedAloneAndInWhatIsAroundThem() throws Exception {
        assertThat(change("{\"id\":{\"S\":\"1\"}}")).isEqualTo(new Change.Put(ONE));
        assertThat(change("{\"Item\":{\"id\":{\"S\":\"1\"}}}")).isEqualTo(new Change.Put(ONE));
        assertThat(change("{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"1\"}}}}"))
                .isEqualTo(new Change.Put(ONE));
        assertThat(change("{\"DeleteRequest\":{\"Key\":{\"id\":{\"S\":\"1\"}}}}"))
                .isEqualTo(new Change.Delete(ONE));
        String keys = "{\"Metadata\":{},\"Keys\":{\"id\":{\"S\":\"1\"}}";
        assertThat(change(keys + "}")).isEqualTo(new Change.Delete(ONE));
        assertThat(change(keys + ",\"NewImage\":{\"id\":{\"S\":\"1\"}}}"))
                .isEqualTo(new Change.Put(ONE, true));
        assertThat(change("{\"id\":{\"B\":\"AQI=\"}}").attributes().get("id"))
                .isEqualTo(new AttributeValue.B(Bytes.wrap(new byte[] {1, 2})));
    }

    @Test
    void anErrorIsReportedWithItsPosition() throws Exception {
        assertBad("{\"id\":\"é\",\"n\":}", "f:1:15", "no JSON");
        assertBad("{\"id\":1,\"id\":2}", "f:1:14", "\"id\" comes twice");
        assertBad("[1]", "f:1:1", "an item is an object");
        assertBad("{\"id\":\"\\ud800\"}", "f:1:7", "surrogate");
        assertBad("{\"id\":\"1\"} x", "f:1:12", "no JSON");
        assertBad("{\"id\":{\"S\":\"1\"},\"n\":{\"X\":\"1\"}}", "f:1:1", "n: there is no type X");
        assertBad("{\"id\":{\"B\":\"!\"}}", "f:1:1", "id: B is Base64");
        assertBad("{\"id\":{\"SS\":[]}}", "f:1:1", "id: ");
    }

    private static void assertBad(String line, String place, String reason) throws IOException {
        ItemRecord record = read(line).getFirst();
        assertThatThrownBy(record::change)
                .isInstanceOfSatisfying(
                        BadRecordException.class, e -> assertThat(e.position()).hasToString(place))
                .hasMessageContaining(reason);
    }
}
