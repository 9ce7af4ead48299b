package dev.stator.server.startup.directory;

import dev.stator.server.roles.runtime.DiskFullRetry;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A directory whose writes, on a full disk, first use up the reserve and then wait. So the node's
 * log only pauses: nothing is promised or acknowledged meanwhile, while leases and reads go on.
 *
 * <p>A write that failed for lack of space is retried as a whole, with the same content at the same
 * position. A sync is not retried, because the content of the device is unknown after a failed one.
 */
final class WaitingDisk extends ForwardingDisk {
    private final DiskFullRetry diskFullRetry;

    WaitingDisk(Disk disk, DiskFullRetry diskFullRetry) {
        super(disk);
        this.diskFullRetry = diskFullRetry;
    }

    /** Wraps a file so that its writes wait for free space. */
    @Override
    protected DiskFile opened(DiskFile file) {
        return new WaitingFile(file);
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return diskFullRetry.callFiles(disk, () -> super.create(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        diskFullRetry.callFiles(
                disk,
                () -> {
                    disk.rename(from, to);
                    return to;
                });
    }

    @Override
    public Disk subdirectory(String name) throws IOException {
        return new WaitingDisk(
                diskFullRetry.callFiles(disk, () -> disk.subdirectory(name)), diskFullRetry);
    }

    private final class WaitingFile extends ForwardingFile {
        WaitingFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            int start = source.position();
            diskFullRetry.callFiles(
                    disk,
                    () -> {
                        file.write(source.position(start), position);
                        return source;
                    });
        }
    }
}
