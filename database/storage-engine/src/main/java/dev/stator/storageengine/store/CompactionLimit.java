package dev.stator.storageengine.store;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.rocksdb.SstFileManager;

/**
 * Keeps RocksDB from beginning a compaction for which the disk has no space. By itself it checks
 * the free space only after a compaction has filled the disk.
 *
 * <p>RocksDB begins a compaction where its files, the inputs of all compactions and a buffer
 * together stay below a maximum ({@code SstFileManagerImpl::EnoughRoomForCompaction}), and asks
 * again every second. A flush that exceeds this maximum would stop all writes. So the maximum is
 * out of reach, and the limit is set by the buffer.
 */
final class CompactionLimit {
    private static final long OUT_OF_REACH_BYTES = 1L << 60;

    private final SstFileManager files;
    private long availableBytes;
    private long droppedBytes;
    private boolean isPaused;

    /**
     * Must be created before the database opens, since opening starts the compactions that are due.
     */
    CompactionLimit(SstFileManager files, Path directory) {
        this.files = files;
        File[] found = Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]);
        availableBytes = directory.toFile().getUsableSpace() / 2;
        files.setMaxAllowedSpaceUsage(OUT_OF_REACH_BYTES);
        allowUpTo(Arrays.stream(found).mapToLong(File::length).sum() + availableBytes);
    }

    /** Sets how much compactions may write from now on. */
    synchronized void setAvailable(long bytes) {
        availableBytes = bytes;
        apply();
    }

    /** Sets how much more compactions may read, because they drop it and do not write it again. */
    synchronized void setDropped(long bytes) {
        droppedBytes = bytes;
        apply();
    }

    /** Pauses or resumes the start of compactions. Running ones continue. */
    synchronized void setPaused(boolean paused) {
        isPaused = paused;
        apply();
    }

    private void apply() {
        allowUpTo(isPaused ? 0 : files.getTotalSize() + availableBytes + droppedBytes);
    }

    private void allowUpTo(long totalBytes) {
        files.setCompactionBufferSize(
                OUT_OF_REACH_BYTES - Math.clamp(totalBytes, 0, OUT_OF_REACH_BYTES - 1));
    }
}
