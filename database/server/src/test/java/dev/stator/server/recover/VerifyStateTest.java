package dev.stator.server.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyStateTest {
    private static final VerifyState.Cursor CURSOR = new VerifyState.Cursor(new byte[] {1}, 20, 3);

    @TempDir private Path folder;
    @TempDir private Path checked;
    private final List<String> notes = new ArrayList<>();

    private VerifyState open(VerifyState.FileOptions options, String version) throws IOException {
        return VerifyState.open(options, "subject", version, List.of(checked), notes::add);
    }

    private VerifyState.FileOptions named(Path file) {
        return new VerifyState.FileOptions(Optional.of(file), folder, false);
    }

    private Path interrupted() throws IOException {
        Path file = folder.resolve("state");
        try (VerifyState first = open(named(file), "1")) {
            first.markIntact("object");
            first.saveCursor("range", CURSOR);
            first.saveCursor("range", new VerifyState.Cursor(new byte[] {2, 7}, 40, 3));
        }
        return file;
    }

    @Test
    void aRunGoesOnFromTheLastWholeLineAndDeletesTheFileAtItsEnd() throws IOException {
        Path file = interrupted();
        String text = Files.readString(file);
        Files.writeString(file, text.substring(0, text.length() - 3));

        try (VerifyState second = open(named(file), "1")) {
            assertThat(second.isIntact("object")).isTrue();
            assertThat(second.isIntact("other")).isFalse();
            assertThat(second.cursorOf("range")).contains(CURSOR);
            second.finish();
        }

        assertThat(notes).singleElement().asString().startsWith("continuing");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void changedDataAndARestartDropTheCheckpoints() throws IOException {
        try (VerifyState changed = open(named(interrupted()), "2")) {
            assertThat(changed.isIntact("object")).isFalse();
            assertThat(notes).singleElement().asString().startsWith("starting over");
        }
        try (VerifyState fresh =
                open(new VerifyState.FileOptions(Optional.of(interrupted()), folder, true), "1")) {
            assertThat(fresh.cursorOf("range")).isEmpty();
        }
    }

    @Test
    void neitherAnotherFileNorTheCheckedDirectoryIsWritten() throws IOException {
        Path other = Files.writeString(folder.resolve("other"), "precious");
        assertThatThrownBy(() -> open(named(other), "1")).hasMessageContaining("is no state");
        assertThatThrownBy(() -> open(named(checked.resolve("state")), "1"))
                .hasMessageContaining("choose another place for --state");

        try (VerifyState atHome =
                open(
                        new VerifyState.FileOptions(
                                Optional.empty(), checked.resolve("home"), false),
                        "1")) {
            atHome.markIntact("object");
            atHome.finish();
        }

        assertThat(notes).singleElement().asString().contains("the progress is not saved");
        assertThat(other).hasContent("precious");
        assertThat(checked).isEmptyDirectory();
    }
}
