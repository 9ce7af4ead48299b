package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.storageengine.disk.DiskSpace;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {
    private static final long LARGE_DISK = 1L << 40;
    private static final long SMALL_DISK = 500L << 20;

    private static boolean isLow(long freeBytes, long totalBytes) {
        return new FreeSpace("data", () -> new DiskSpace(freeBytes, totalBytes)).isLow();
    }

    @Test
    void someSpaceIsKeptForWhatWasTaken() {
        assertThat(isLow(FreeSpace.MARGIN_BYTES, LARGE_DISK)).isFalse();
        assertThat(isLow(FreeSpace.MARGIN_BYTES - 1, LARGE_DISK)).isTrue();
    }

    @Test
    void ofASmallDiskAFifthIsKept() {
        assertThat(isLow(SMALL_DISK / 5, SMALL_DISK)).isFalse();
        assertThat(isLow(SMALL_DISK / 5 - 1, SMALL_DISK)).isTrue();
    }

    @Test
    void storesFlushUntilHalfOfThatIsLeft() {
        long enough = FreeSpace.MARGIN_BYTES / 2;
        assertThat(new FreeSpace("data", () -> new DiskSpace(enough, LARGE_DISK)).hasSpaceToFlush())
                .isTrue();
        assertThat(
                        new FreeSpace("data", () -> new DiskSpace(enough - 1, LARGE_DISK))
                                .hasSpaceToFlush())
                .isFalse();
    }

    @Test
    void spaceIsKeptForACompactionAndForWhatTheReserveLacks() {
        long free = FreeSpace.MARGIN_BYTES + 30;
        FreeSpace space = new FreeSpace("data", () -> new DiskSpace(free, LARGE_DISK));
        space.setExtraMargin(20, 11);
        assertThat(space.spareBytes()).isEqualTo(-1);
        assertThat(space.compactionBudgetBytes()).isEqualTo(free - FreeSpace.MARGIN_BYTES / 2);
    }

    @Test
    void writesGoOnWhenThereIsSpaceAgain() {
        AtomicLong free = new AtomicLong();
        FreeSpace space = new FreeSpace("data", () -> new DiskSpace(free.get(), LARGE_DISK));
        assertThat(space.isLow()).isTrue();
        free.set(LARGE_DISK);
        while (space.isLow()) {
            Thread.onSpinWait(); // It looks again after a tenth of a second.
        }
    }
}
