package dev.stator.server.startup.seed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.files.ItemFile;
import dev.stator.interchange.json.TypeOverrides;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedWarningsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id,unit price\na,19.99\nb,5.50\n",
                "id,age\na,1\nb,2\nc,null\n",
                "id;sum\na;1.234\n",
                "id:S,sum:N\na,\"1,234\"\n",
                "id,name\na,M\u00fcller\n",
                "id,name,age\na,b,1\nc,d\n",
                "id\ttitle\na\t\"Weird Al\" Yankovic\n",
                "id,title\na,\"one\nb,two\nc,three\"\n",
                "key,name\na,b\n",
                "id\na,b\n",
                "{\"people\":[{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"a\"}}}}],\"other\":[{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"a\"}}}}]}"
            })
    void namesNoFlagOfImport(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("people"), text, ISO_8859_1);
        CsvOptions csv = new CsvOptions(null, List.of(), Map.of(), List.of("id"), false);
        ItemFile items =
                new ItemFile(
                        file, new ItemFile.Options(null, null, csv, TypeOverrides.NONE, "people"));
        List<String> byImport = new ArrayList<>();
        List<String> bySeed = new ArrayList<>();

        read(items, byImport::add);
        read(items, new SeedWarnings(bySeed::add, false));

        assertThat(byImport).anyMatch(line -> line.contains(" --"));
        assertThat(bySeed).hasSameSizeAs(byImport).noneMatch(line -> line.contains(" --"));
    }

    @Test
    void aCellThatLooksLikeAFlagStaysAsItIs() throws Exception {
        Path file = Files.writeString(directory.resolve("people"), "id,a,b\nx,1,2\n--types y\n");
        CsvOptions csv = new CsvOptions(null, List.of(), Map.of(), List.of("id"), false);
        List<String> said = new ArrayList<>();

        read(
                new ItemFile(file, new ItemFile.Options(null, null, csv)),
                new SeedWarnings(said::add, false));

        assertThat(said)
                .anyMatch(line ->
                        line.contains("\"--types y\" fills the first columns; correct the file"));
    }

    private static void read(ItemFile items, WarningSink warnings) throws IOException {
        try (RecordReader reader = items.open(warnings, _ -> {})) {
            for (ItemRecord next = reader.next(); next != null; next = reader.next()) {
                assertThat(next.change()).isNotNull();
            }
        } catch (BadRecordException e) {
            warnings.warn(e.reason());
        } catch (UnreadableFileException e) {
            warnings.warn(e.reason());
        }
    }
}
