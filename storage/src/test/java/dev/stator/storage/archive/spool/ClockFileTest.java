package dev.stator.storage.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.format.Dating.Doubt;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DiskFile;
import dev.stator.storage.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockFileTest {
    private static final long SECOND = 1_000_000;
    private static final long BOOTED = 1_000_000 * SECOND;

    private final Disk disk = new MemoryDisk();
    private final List<String> losses = new ArrayList<>();
    private long upMicros = 100 * SECOND;
    private long aheadMicros = 8 * SECOND;

    private ClockFile start(String boot) {
        return new ClockFile(
                disk,
                new ClockFile.Boot(boot, () -> upMicros),
                () -> BOOTED + upMicros + aheadMicros,
                losses::add);
    }

    private void runAheadAndCorrect(boolean mayStore) throws IOException {
        start("first").step(mayStore, true);
        upMicros += 30 * SECOND;
        aheadMicros = 0;
    }

    @Test
    void theNextRunOfABootNoticesACorrection() throws IOException {
        runAheadAndCorrect(true);
        assertThat(start("first").atStart().corrected())
                .isEqualTo(new Doubt(BOOTED + 100 * SECOND, BOOTED + 138 * SECOND, false));
    }

    @Test
    void aCorrectionOutlastsRunsThatLeadNothing() throws IOException {
        runAheadAndCorrect(true);
        runForFiveMinutes(false);
        assertThat(start("first").atStart().corrected().isEmpty()).isFalse();
        runForFiveMinutes(true);
        assertThat(start("first").atStart().corrected()).isEqualTo(Doubt.NONE);
    }

    private void runForFiveMinutes(boolean hasMarked) throws IOException {
        ClockFile file = start("first");
        for (int minute = 0; minute < 5; minute++) {
            upMicros += 60 * SECOND;
            file.step(true, hasMarked);
        }
    }

    @Test
    void anotherBootIsNoJump() throws IOException {
        runAheadAndCorrect(true);
        assertThat(start("second").atStart().jumpMicros()).isZero();
        upMicros = SECOND;
        assertThat(start("first").atStart().jumpMicros()).isZero();
    }

    @Test
    void nothingIsWrittenBeforeItIsAllowed() throws IOException {
        runAheadAndCorrect(false);
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void aDamagedFileIsToldAndReplaced() throws IOException {
        runAheadAndCorrect(true);
        try (DiskFile file = disk.open(ClockFile.NAME)) {
            file.write(ByteBuffer.wrap(new byte[] {-1}), 22);
        }
        start("first").step(true, true);
        var _ = start("first");
        assertThat(losses).singleElement().asString().contains("checksum");
    }
}
