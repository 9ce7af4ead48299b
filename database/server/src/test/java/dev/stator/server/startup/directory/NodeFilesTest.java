package dev.stator.server.startup.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.StaleCopyException;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.startup.directory.FullNodeFilesTest.Unread;
import dev.stator.server.startup.launch.DirectoryContent;
import dev.stator.storageengine.disk.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFilesTest {
    @TempDir Path directory;

    private IncarnationHistory run() throws IOException {
        try (NodeFiles files = NodeFiles.open(directory)) {
            files.openWal(new MemoryBudget(4L << 30, 2L << 30, 1), new Unread()).close();
            files.markInitialized();
            return files.incarnations();
        }
    }

    @Test
    void everyRunIsCountedAndNamed() throws IOException {
        IncarnationHistory first = run();
        IncarnationHistory second = run();
        assertThat(second.incarnation()).isEqualTo(first.incarnation() + 1);
        assertThat(second.includes(first.incarnation(), first.name())).isTrue();
        assertThat(second.name()).isNotEqualTo(first.name());
    }

    @Test
    void aStartThatIsStoppedLeavesNoTrace() throws IOException {
        run();
        Map<Path, String> before = DirectoryContent.of(directory);
        try (NodeFiles files = NodeFiles.open(directory)) {
            Thread.currentThread().interrupt();
            files.restore();
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(DirectoryContent.of(directory)).isEqualTo(before);
    }

    @Test
    void aDirectoryThatLostItsRunsIsRefused() throws IOException {
        run();
        Files.delete(directory.resolve(IncarnationHistory.FILE_NAME));
        assertThatThrownBy(this::run).isInstanceOf(DamagedFileException.class);
    }

    @Test
    void aDirectoryThatIsAnOlderCopyIsRefusedFromThenOn() throws IOException {
        try (NodeFiles files = NodeFiles.open(directory)) {
            files.markStaleCopy("others know later runs of it");
        }
        assertThatThrownBy(this::run)
                .isInstanceOf(StaleCopyException.class)
                .hasMessageContaining("others know later runs");
    }
}
