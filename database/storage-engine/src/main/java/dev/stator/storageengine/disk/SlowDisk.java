package dev.stator.storageengine.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A directory that another process can slow down, for tests. While a control file exists, each sync
 * first waits for the milliseconds in that file's first line. It then appends a line to the file,
 * so the other process can count the syncs that have waited.
 */
public final class SlowDisk extends ForwardingDisk {
    private final Path control;

    public SlowDisk(Disk disk, Path control) {
        super(disk);
        this.control = control;
    }

    @Override
    protected DiskFile opened(DiskFile file) {
        return new ForwardingFile(file) {
            @Override
            public void sync() throws IOException {
                delay();
                super.sync();
            }
        };
    }

    @Override
    public void syncDirectory() throws IOException {
        delay();
        super.syncDirectory();
    }

    @Override
    public Disk subdirectory(String name) throws IOException {
        return new SlowDisk(disk.subdirectory(name), control);
    }

    private void delay() throws IOException {
        if (!Files.exists(control)) {
            return;
        }
        try {
            String millis = Files.readString(control, US_ASCII).lines().findFirst().orElse("");
            Thread.sleep(Long.parseLong(millis));
            Files.writeString(control, "waited\n", StandardOpenOption.APPEND);
        } catch (NoSuchFileException e) {
            // The disk has become fast again meanwhile.
        } catch (IllegalArgumentException e) {
            throw new IOException(control + " does not begin with a number of milliseconds", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted in a slow sync");
        }
    }
}
