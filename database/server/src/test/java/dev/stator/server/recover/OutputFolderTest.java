package dev.stator.server.recover;

import static dev.stator.server.recover.WrittenDirectory.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.interchange.files.ItemFolder;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFolderTest {
    private static final FoundTable TABLE =
            new FoundTable(new TableId(7), Optional.empty(), List.of());

    @TempDir private Path root;

    @Test
    void anInterruptedTableGoesOnBehindItsLastWholeFile() throws IOException {
        write(25, false);
        assertThat(root.resolve("unnamed/7/data")).doesNotExist();
        Path first = root.resolve("unnamed/7/data.part/000001.json.gz");
        Files.setLastModifiedTime(first, FileTime.fromMillis(0));
        write(40, true);
        write(40, true);

        Path data = root.resolve("unnamed/7/data");
        assertThat(Files.getLastModifiedTime(data.resolve("000001.json.gz")).toMillis()).isZero();
        List<String> lines = new ArrayList<>();
        for (Path file : ItemFolder.dataFiles(data, "7", _ -> {})) {
            try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
                lines.addAll(
                        new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
            }
        }
        assertThat(lines).hasSize(40).doesNotHaveDuplicates();
    }

    private void write(int items, boolean finishes) throws IOException {
        try (OutputFolder folder = OutputFolder.open(root, "same");
                TableFolder table = folder.begin(TABLE, 400)) {
            for (int i = 0; i < items; i++) {
                table.accept(new byte[] {(byte) i}, item("k" + i, "v"));
            }
            if (finishes) {
                table.finish();
            }
        }
    }

    @Test
    void aFolderWithAnythingElseIsRefusedAndStaysAsItIs() throws IOException {
        write(1, true);
        assertThatThrownBy(() -> OutputFolder.open(root, "other"))
                .hasMessageContaining("other directories");
        Path own = Files.createDirectories(root.resolve("own/notes")).resolveSibling("");
        assertThatThrownBy(() -> OutputFolder.open(own, "same"))
                .hasMessageContaining("is not empty");
        assertThat(own.toFile().list()).containsExactly("notes");
    }
}
