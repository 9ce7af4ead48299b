package dev.stator.interchange.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.csv.CellType;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypeOverrides;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonGenerator;

/** Files as people save them: each is read like the clean one, or the message names the cause. */
class ItemFileTest {
    private static final String CLEAN = "id,name,score\nu1,Müller,3.5\nu2,Zoë,2\n";
    private static final List<String> ITEMS =
            List.of(
                    "{\"id\":{\"S\":\"u1\"},\"name\":{\"S\":\"Müller\"},\"score\":{\"N\":\"3.5\"}}",
                    "{\"id\":{\"S\":\"u2\"},\"name\":{\"S\":\"Zoë\"},\"score\":{\"N\":\"2\"}}");

    @TempDir private Path directory;

    private final List<String> notes = new ArrayList<>();

    private List<String> read(byte[] content, Charset... encoding) throws IOException {
        Path file = Files.write(directory.resolve("file"), content);
        CsvOptions table =
                new CsvOptions(null, List.of(), Map.of("id", CellType.S), List.of("id"), false);
        return read(
                file,
                new ItemFile.Options(
                        null,
                        encoding.length == 0 ? null : encoding[0],
                        table,
                        TypeOverrides.NONE,
                        "people"));
    }

    private List<String> read(String content, CsvOptions table) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), content);
        return read(file, new ItemFile.Options(null, null, table));
    }

    private List<String> read(Path file, ItemFile.Options options) throws IOException {
        List<String> items = new ArrayList<>();
        try (RecordReader reader = new ItemFile(file, options).open(notes::add, bytes -> {})) {
            for (ItemRecord next = reader.next(); next != null; next = reader.next()) {
                items.add(text(next));
            }
        }
        return items;
    }

    private static String text(ItemRecord item) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonWriter.to(text)) {
            JsonWriter.write(item.change().attributes().attributes(), json);
        } catch (BadRecordException e) {
            return e.position().line() + ":" + e.position().column() + ": " + e.getMessage();
        }
        return text.toString(UTF_8);
    }

    private List<String> read(String content) throws IOException {
        return read(content.getBytes(UTF_8));
    }

    @Test
    void encodingsOfUnicodeAreRecognised() throws IOException {
        assertThat(read(CLEAN)).isEqualTo(ITEMS);
        assertThat(read("\uFEFF" + CLEAN)).isEqualTo(ITEMS);
        assertThat(read(CLEAN.getBytes(UTF_16))).isEqualTo(ITEMS);
        assertThat(read(("\uFEFF" + CLEAN).getBytes(UTF_16LE))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.getBytes(UTF_16LE))).isEqualTo(ITEMS);
        assertThat(read(("\uFEFF" + CLEAN).getBytes(Charset.forName("UTF-32BE")))).isEqualTo(ITEMS);
    }

    @Test
    void aCodePageIsNotGuessedButNamed() throws IOException {
        Charset legacy = Charset.forName("windows-1252");
        byte[] content = CLEAN.getBytes(legacy);
        assertThat(read(content).getFirst())
                .startsWith("2:2: not UTF-8")
                .contains("\"Müller\"", "--encoding=windows-1252");
        assertThat(read(content, legacy)).isEqualTo(ITEMS);
    }

    @Test
    void aCompressedFileWithoutBytesIsCutOff() throws IOException {
        var options =
                new ItemFile.Options(
                        null,
                        null,
                        new CsvOptions(null, List.of(), Map.of(), List.of("id"), false));
        Path cut = Files.createFile(directory.resolve("items.json.gz"));

        assertThatThrownBy(() -> read(cut, options)).hasMessageContaining("cut off");
        assertThat(read(Files.createFile(directory.resolve("items.json")), options)).isEmpty();
    }

    @Test
    void gzipIsUnpacked() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(CLEAN.getBytes(UTF_8));
        }
        assertThat(read(packed.toByteArray())).isEqualTo(ITEMS);
    }

    @Test
    void otherFilesAreNamed() {
        assertThatThrownBy(() -> read(new byte[] {'P', 'K', 3, 4, 0}))
                .hasMessageContaining("Excel");
        assertThatThrownBy(() -> read("```csv\n" + CLEAN + "```\n"))
                .hasMessageContaining("Markdown");
    }

    @Test
    void tablesOfSpreadsheetsAreReadLikeCleanOnes() throws IOException {
        assertThat(read(CLEAN.replace("\n", "\r\n"))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace("\n", "\r"))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace(',', '\t'))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace(',', ';'))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace(',', ';').replace("3.5", "3,5"))).isEqualTo(ITEMS);
        assertThat(read("sep=;\n" + CLEAN.replace(',', ';'))).isEqualTo(ITEMS);
        assertThat(read("Our customers\n\n" + CLEAN)).isEqualTo(ITEMS);
        assertThat(read("Our customers,,\n,,\n" + CLEAN + ",,\n,,\n")).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace("\n", "\n\n"))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace("\n", ",\n"))).isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace(",", ", "))).isEqualTo(ITEMS);
        assertThat(read("\"" + CLEAN.strip().replace(",", "\",\"").replace("\n", "\"\n\"") + "\""))
                .isEqualTo(ITEMS);
        assertThat(read(CLEAN.replace("id", "ID"))).isEqualTo(ITEMS);
        assertThat(notes)
                .satisfiesExactly(
                        note -> assertThat(note).contains("header is in line 3", "Our customers"),
                        note -> assertThat(note).contains("1 row above it is left out"),
                        note -> assertThat(note).contains("taken for the key id"));
    }

    @Test
    void whatIsWrongInATableIsNamedAndTakesNoOtherWithIt() throws IOException {
        assertThat(read(CLEAN + "u3,x,1,what\nu4,\"x,1\nu5,y,1\n"))
                .contains("4:4: the header has no name for this cell")
                .anyMatch(text -> text.startsWith("5:1: a quote that is not closed"))
                .anyMatch(text -> text.contains("u5"))
                .containsAll(ITEMS);
        assertThatThrownBy(() -> read("id,a,a\n1,2,3\n")).hasMessageContaining("two columns");
        assertThatThrownBy(() -> read("name,a\n1,2\n"))
                .hasMessageContaining("no column is named \"id\"")
                .hasMessageContaining("name, a");
    }

    @Test
    void itemsAreFoundInDocuments() throws IOException {
        String items = String.join(",\n", ITEMS);
        assertThat(read("[" + items + "]")).isEqualTo(ITEMS);
        assertThat(read("[\n" + items + ",\n]")).isEqualTo(ITEMS);
        assertThat(read(items.replace("},\n", "}\n").replace(",", ",\n"))).isEqualTo(ITEMS);
        assertThat(read("{\"Items\": [" + items + "], \"Count\": 2, \"ConsumedCapacity\": null}"))
                .isEqualTo(ITEMS);
        String requests =
                "{\"PutRequest\":{\"Item\":" + String.join("}},{\"PutRequest\":{\"Item\":", ITEMS);
        assertThat(read("{\"people\": [" + requests + "}}]}")).isEqualTo(ITEMS);
        assertThatThrownBy(() -> read("{\"a\":[" + requests + "}}],\"b\":[" + requests + "}}]}"))
                .hasMessageContaining("several tables");
    }

    @Test
    void aMalformedItemOfADocumentTakesNoOtherWithIt() throws IOException {
        assertThat(
                        read(
                                "["
                                        + ITEMS.getFirst()
                                        + ",\n{\"id\":\"x},\n{\"id\":nil},\n7,\n"
                                        + ITEMS.getLast()
                                        + "]"))
                .containsAll(ITEMS)
                .anyMatch(text -> text.startsWith("2:"))
                .anyMatch(text -> text.startsWith("3:7: no JSON"))
                .contains("4:1: an item is an object, in {}");
    }

    @Test
    void aHeaderInACodePageIsRefused() throws IOException {
        Charset legacy = Charset.forName("windows-1252");
        byte[] content = "id,Straße\nu1,x\n".getBytes(legacy);
        assertThatThrownBy(() -> read(content))
                .hasMessageContaining("line 1: not UTF-8")
                .hasMessageContaining("\"Straße\"");
        assertThat(read(content, legacy)).first().asString().contains("\"Straße\"");
    }

    @Test
    void theIndexOfADataFrameIsLeftOut() throws IOException {
        assertThat(read(",id,name,score\n0,u1,Müller,3.5\n1,u2,Zoë,2\n")).isEqualTo(ITEMS);
        assertThat(read("\"\",\"id\",\"name\",\"score\"\n\"1\",u1,Müller,3.5\n\"2\",u2,Zoë,2\n"))
                .isEqualTo(ITEMS);
        assertThat(notes).hasSize(2).allMatch(note -> note.contains("counts the rows"));
        assertThat(read(",id,name,score\n7,u1,Müller,3.5\nx,u2,Zoë,2\n"))
                .contains("3:1: the header has no name for this cell");
    }

    private static CsvOptions numbers(boolean decimalComma) {
        Map<String, CellType> types = Map.of("id", CellType.S, "n", CellType.N);
        return new CsvOptions(null, List.of(), types, List.of("id"), decimalComma);
    }

    private List<String> numbers(boolean decimalComma, String... cells) throws IOException {
        StringBuilder content = new StringBuilder("id;n\n");
        for (String cell : cells) {
            content.append("x;").append(cell).append('\n');
        }
        return read(content.toString(), numbers(decimalComma)).stream()
                .map(item -> item.replaceAll(".*\"N\":\"|\"}}", ""))
                .toList();
    }

    @Test
    void marksOfNumbersAreReadAsTheWholeColumnImplies() throws IOException {
        assertThat(numbers(false, "1.234,56", "1.234", "7"))
                .containsExactly("1234.56", "1234", "7");
        assertThat(numbers(false, "3,5", "1,234")).containsExactly("3.5", "1.234");
        assertThat(numbers(false, "1,234.56", "1,234")).containsExactly("1234.56", "1234");
        assertThat(numbers(true, "12.5", "52.520")).containsExactly("12.5", "52.52");
        assertThat(notes).isEmpty();
    }

    @Test
    void aMarkThatMayBeEitherIsTakenAsTheFlagSays() throws IOException {
        assertThat(numbers(true, "1.234", "12.000")).containsExactly("1234", "12000");
        assertThat(numbers(true, "1,234")).containsExactly("1.234");
        assertThat(notes).isEmpty();
        assertThat(numbers(false, "1.234")).containsExactly("1.234");
        assertThat(notes).singleElement().asString().contains("--decimal-comma");
        assertThat(numbers(false, "1,234")).first().asString().contains("--decimal-comma");
    }

    @Test
    void aHeaderUnderGivenNamesIsNoItem() throws IOException {
        List<String> names = List.of("id", "name", "score");
        CsvOptions given =
                new CsvOptions(null, names, Map.of("id", CellType.S), List.of("id"), false);
        assertThat(read(CLEAN.substring(CLEAN.indexOf('\n') + 1), given)).isEqualTo(ITEMS);
        assertThat(read(CLEAN, given)).isEqualTo(ITEMS);
        assertThat(read("sep=,\n" + CLEAN, given)).isEqualTo(ITEMS);
    }

    @Test
    void ofRequestsForSeveralTablesThoseForTheNamedOneAreRead() throws IOException {
        String put = "[{\"PutRequest\":{\"Item\":%s}}]";
        String requests =
                "{\"a\":%s, \"people\":%s, \"b\":%s}"
                        .formatted(
                                put.formatted(ITEMS.getLast()),
                                put.formatted(ITEMS.getFirst()),
                                put.formatted(ITEMS.getLast()));
        assertThat(read(requests)).containsExactly(ITEMS.getFirst());
        assertThat(notes).singleElement().asString().contains("those for a, b are left out");
        assertThat(
                        read(
                                "{\"RequestItems\": %s, \"ReturnConsumedCapacity\": \"TOTAL\"}"
                                        .formatted(requests)))
                .containsExactly(ITEMS.getFirst());
    }

    @Test
    void aRowIsReportedWithAllThatItsMeaningDependsOn() throws IOException {
        assertThat(rowsAgain("id:S,'=f:S,e:S,none:S\nu1,'=1+1,\"\",\n"))
                .isEqualTo("id:S,'=f:S,e:S,none:S\nu1,'=1+1,\"\",\n");
        assertThat(rowsAgain(",id,name\n0,u1,\"a,\"\"b\"\"\"\n"))
                .isEqualTo(",id,name\n0,u1,\"a,\"\"b\"\"\"\n");
        assertThat(rowsAgain("id,name\nu1,M\u00FCller\n")).isEqualTo("id,name\nu1,M\u00FCller\n");
    }

    /** Through a code page, whose bytes have to come back as they are. */
    private String rowsAgain(String content) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), content, ISO_8859_1);
        CsvOptions table = new CsvOptions(null, List.of(), Map.of(), List.of("id"), false);
        StringBuilder again = new StringBuilder();
        try (RecordReader reader =
                new ItemFile(file, new ItemFile.Options(null, null, table))
                        .open(notes::add, bytes -> {})) {
            again.append(new String(reader.header(), ISO_8859_1)).append('\n');
            for (ItemRecord next = reader.next(); next != null; next = reader.next()) {
                again.append(new String(next.text(), ISO_8859_1)).append('\n');
            }
        }
        return again.toString();
    }

    @Test
    void aPipeIsReadOnceOrRefused() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        CsvOptions table = new CsvOptions(null, List.of(), Map.of(), List.of("id"), false);
        ItemFile.Options options = new ItemFile.Options(null, null, table);
        feed(pipe, "id:S,name:S,score:N\nu1,Müller,3.5\nu2,Zoë,2\n");
        assertThat(read(pipe, options)).isEqualTo(ITEMS);
        feed(pipe, CLEAN);
        assertThatThrownBy(() -> read(pipe, options)).hasMessageContaining("a pipe");
        Map<String, CellType> text = Map.of("id", CellType.S, "name", CellType.S);
        CsvOptions known = new CsvOptions(null, List.of(), text, List.of("id"), false);
        feed(pipe, "id,name\nu1,Zoë\n");
        assertThat(read(pipe, new ItemFile.Options(null, null, known))).hasSize(1);
    }

    private static void feed(Path pipe, String content) {
        Thread.startVirtualThread(() -> {
            try {
                Files.writeString(pipe, content, StandardOpenOption.WRITE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
