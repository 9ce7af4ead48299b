package dev.stator.benchmarks.micro;

import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A disk that drops all writes and syncs after {@link #discard}, so that a benchmark measures only
 * processor time.
 */
final class DiscardingDisk extends ForwardingDisk {
    private boolean discards;

    DiscardingDisk(Disk disk) {
        super(disk);
    }

    void discard() {
        discards = true;
    }

    @Override
    protected DiskFile opened(DiskFile file) {
        return new File(file);
    }

    private final class File extends ForwardingFile {
        File(DiskFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            if (discards) {
                source.position(source.limit());
            } else {
                file.write(source, position);
            }
        }

        @Override
        public void sync() throws IOException {
            if (!discards) {
                file.sync();
            }
        }
    }
}
