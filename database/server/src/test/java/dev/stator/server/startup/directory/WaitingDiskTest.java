package dev.stator.server.startup.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.roles.runtime.DiskFullRetry;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingFile;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storageengine.disk.SpaceReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WaitingDiskTest {
    private static final String NAME = "log";

    /** How often the next write or sync finds no free space, after it has written half. */
    private int failures;

    private DiskFullRetry diskFullRetry = new DiskFullRetry(Optional.empty());

    /** A file on a disk that is full now and then. */
    private final class File extends ForwardingFile {
        File(DiskFile file) {
            super(file);
        }

        private void failIfFull() throws IOException {
            if (failures > 0) {
                failures--;
                throw new IOException("No space left on device");
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            if (failures > 0) {
                source.position(source.position() + source.remaining() / 2);
            }
            failIfFull();
            file.write(source, position);
        }

        @Override
        public void sync() throws IOException {
            failIfFull();
            file.sync();
        }
    }

    private DiskFile create() throws IOException {
        return new WaitingDisk(new MemoryDisk(), diskFullRetry)
                .opened(new File(new MemoryDisk().create(NAME)));
    }

    private static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aWriteThatFoundNoSpaceIsRetriedAsAWhole() throws IOException {
        diskFullRetry.setWaiting(true);
        try (DiskFile file = create()) {
            failures = 2;
            file.write(text("promised"), 0);
            ByteBuffer read = ByteBuffer.allocate(8);
            file.read(read, 0);
            assertThat(read.flip()).isEqualTo(text("promised"));
        }
        assertThat(failures).isZero();
    }

    @Test
    void aFailedSyncIsNotRepeated() throws IOException {
        diskFullRetry.setWaiting(true);
        try (DiskFile file = create()) {
            failures = 1;
            assertThatThrownBy(file::sync).hasMessageContaining("No space left");
        }
    }

    @Test
    void aNodeThatStartsTakesAsMuchOfItsReserveAsItNeeds(@TempDir Path directory)
            throws IOException {
        SpaceReserve before = new SpaceReserve(directory);
        for (int i = 0; i < 3; i++) {
            before.grow();
        }
        diskFullRetry = new DiskFullRetry(Optional.of(new SpaceReserve(directory)));
        try (DiskFile file = create()) {
            failures = 2;
            file.write(text("promised"), 0);
        }
        assertThat(new SpaceReserve(directory).sizeBytes()).isEqualTo(SpaceReserve.FILE_BYTES);
    }

    @Test
    void whoStartsOrStopsDoesNotWait() throws IOException {
        try (DiskFile file = create()) {
            failures = 1;
            assertThatThrownBy(() -> file.write(text("promised"), 0))
                    .hasMessageContaining("No space left");
        }
    }
}
