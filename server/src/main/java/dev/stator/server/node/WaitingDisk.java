package dev.stator.server.node;

import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DiskFile;
import dev.stator.storage.disk.DiskSpace;
import dev.stator.storage.disk.ForwardingDisk;
import dev.stator.storage.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory in which writes wait for room while the disk is full. So the log of a node only
 * stands still then: nothing is promised or acknowledged meanwhile, and leases and reads go on.
 *
 * <p>A write that found no room is repeated as a whole, with the same content at the same place. A
 * sync is not: after one that failed nobody knows what is on the device.
 */
final class WaitingDisk extends ForwardingDisk {
    private static final long RETRY_MILLIS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(WaitingDisk.class);

    private final BooleanSupplier mayWait;

    /**
     * @param mayWait where this says no, a write that finds no room fails
     */
    WaitingDisk(Disk disk, BooleanSupplier mayWait) {
        super(disk);
        this.mayWait = mayWait;
    }

    private interface Action<T> {
        T run() throws IOException;
    }

    private <T> T waitForRoom(Action<T> action) throws IOException {
        boolean isTold = false;
        while (true) {
            try {
                return action.run();
            } catch (IOException e) {
                if (!DiskSpace.isExhaustedBy(e) || !mayWait.getAsBoolean()) {
                    throw e;
                }
                if (!isTold) {
                    isTold = true;
                    LOG.error("{} waits for room on the disk: {}", disk, e.getMessage());
                }
                pause(e);
            }
        }
    }

    private static void pause(IOException reason) throws IOException {
        try {
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw reason;
        }
    }

    /** The same file, whose writes wait. */
    @Override
    protected DiskFile opened(DiskFile file) {
        return new WaitingFile(file);
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return waitForRoom(() -> super.create(name));
    }

    @Override
    public Disk subdirectory(String name) throws IOException {
        return new WaitingDisk(disk.subdirectory(name), mayWait);
    }

    private final class WaitingFile extends ForwardingFile {
        WaitingFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            int start = source.position();
            waitForRoom(() -> {
                file.write(source.position(start), position);
                return source;
            });
        }
    }
}
