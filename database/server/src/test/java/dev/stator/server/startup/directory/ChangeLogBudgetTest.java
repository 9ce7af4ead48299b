package dev.stator.server.startup.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeLogBudgetTest {
    private static final long GIB = 1L << 30;

    @Test
    void whatTheChangeLogHasTakenDoesNotLowerItsBudget() {
        long first = ChangeLogBudget.bytes(new DiskSpace(100 * GIB, 200 * GIB), 0);
        assertThat(first).isEqualTo(10 * GIB);
        assertThat(ChangeLogBudget.bytes(new DiskSpace(90 * GIB, 200 * GIB), first))
                .isEqualTo(first);
    }

    @Test
    void aDiskThatIsNearlyFullLeavesItAGibibyteAndASmallOneATenth() {
        assertThat(ChangeLogBudget.bytes(new DiskSpace(0, 200 * GIB), 0)).isEqualTo(GIB);
        assertThat(ChangeLogBudget.bytes(new DiskSpace(0, 5 * GIB), 0)).isEqualTo(GIB / 2);
    }

    @Test
    void allFilesCount(@TempDir Path directory) throws IOException {
        Path changes = directory.resolve("changes");
        assertThat(ChangeLogBudget.usedBytes(changes)).isZero();
        Files.createDirectory(changes);
        Files.write(changes.resolve("1"), new byte[30]);
        Files.write(changes.resolve("2"), new byte[12]);
        assertThat(ChangeLogBudget.usedBytes(changes)).isEqualTo(42);
    }
}
