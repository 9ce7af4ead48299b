package dev.stator.storageengine.disk;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The room on the file system of a directory.
 *
 * @param freeBytes what this process may still write there
 */
public record DiskSpace(long freeBytes, long totalBytes) {
    /** What any write needs; a disk with less is full, whatever an error is called. */
    private static final long FREE_BYTES_MIN = 64 << 10;

    /** Also of a directory that is not there yet. */
    public static DiskSpace of(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        File file =
                existing.toFile(); // A FileStore needs the table of mounts, which may be missing.
        long totalBytes = file.getTotalSpace();
        if (totalBytes == 0) {
            throw new IOException(existing + ": the size of its file system cannot be read");
        }
        return new DiskSpace(file.getUsableSpace(), totalBytes);
    }

    /** Returns false only where the system tells that less than so much is free. */
    public static boolean mayTake(Path directory, long bytes) {
        try {
            return of(directory).freeBytes >= bytes;
        } catch (IOException e) {
            return true;
        }
    }

    /** Whether a write failed because there was no room, or no more of a quota. */
    public static boolean isExhaustedBy(Throwable failure) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (message.contains("No space left on device")
                    || message.contains("Disk quota exceeded")) {
                return true;
            }
        }
        return false;
    }

    /** The same, where the system may speak another language. */
    public static boolean isExhaustedBy(Throwable failure, Path directory) {
        return isExhaustedBy(failure) || !mayTake(directory, FREE_BYTES_MIN);
    }
}
