package dev.stator.server.monitoring.availability;

import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * A bounded series of {@linkplain HistoryFrames records} in the order of their seconds. Each file
 * is named after the series and its first second. Nothing is synced: the history must not compete
 * with the WAL, and a reader skips what a power failure has torn. One thread owns it.
 */
final class RecordFiles {
    private static final int FILE_BYTES = 1 << 20;

    /** No valid file is this long, so any further bytes are ignored. */
    private static final int READ_BYTES_MAX = 8 << 20;

    /** While writes fail, the newest records wait in memory up to this size. */
    private static final int UNWRITTEN_BYTES_MAX = 1 << 20;

    /**
     * When files are rotated and deleted.
     *
     * @param fileSeconds the time after which a new file begins
     * @param keptSeconds older files are deleted
     * @param bytesMax beyond this size the oldest files are deleted
     */
    record FileLimits(int fileSeconds, int keptSeconds, long bytesMax) {
        long fileBytes() {
            return Math.min(FILE_BYTES, bytesMax / 4);
        }
    }

    /**
     * What a read has missed.
     *
     * @param incompleteBeforeSecond older records were not read in time, or were deleted for the
     *     size limit; 0 if none is missing
     */
    record ReadGaps(long incompleteBeforeSecond, boolean isDamaged) {}

    private record PendingRecord(long second, ByteBuffer frame) {}

    private final Disk disk;
    private final String prefix;
    private final FileLimits limits;

    /** The sizes of the files, by their first seconds. */
    private final NavigableMap<Long, Long> files = new TreeMap<>();

    private final Deque<PendingRecord> unwritten = new ArrayDeque<>();
    private long unwrittenBytes;
    private Optional<IOException> failure = Optional.empty();

    RecordFiles(Disk disk, String series, FileLimits limits) throws IOException {
        this.disk = disk;
        this.prefix = series + "-";
        this.limits = limits;
        for (String name : disk.list()) {
            if (name.matches(prefix + "[1-9][0-9]{0,11}")) {
                long first = Long.parseLong(name.substring(prefix.length()));
                files.put(first, sizeOf(name));
            }
        }
    }

    /**
     * Returns a file's size. A file that cannot be opened counts as full, so nothing is appended to
     * it.
     */
    private long sizeOf(String name) {
        try (DiskFile file = disk.open(name)) {
            return Math.min(file.size(), READ_BYTES_MAX);
        } catch (IOException _) {
            return limits.fileBytes();
        }
    }

    void append(long second, byte[] content) {
        ByteBuffer frame = ByteBuffer.wrap(HistoryFrames.of(second, content));
        while (!unwritten.isEmpty() && unwrittenBytes + frame.limit() > UNWRITTEN_BYTES_MAX) {
            unwrittenBytes -= unwritten.removeFirst().frame().limit();
        }
        unwritten.add(new PendingRecord(second, frame));
        unwrittenBytes += frame.limit();
        retry();
    }

    /** Writes what waits in memory. */
    void retry() {
        try {
            while (!unwritten.isEmpty()) {
                write(unwritten.getFirst());
                unwrittenBytes -= unwritten.removeFirst().frame().limit();
            }
            failure = Optional.empty();
        } catch (IOException e) {
            failure = Optional.of(e);
        }
    }

    /** Returns why records wait in memory. */
    Optional<IOException> failure() {
        return failure;
    }

    private void write(PendingRecord record) throws IOException {
        long first = fileFor(record.second());
        long size = files.getOrDefault(first, 0L);
        try (DiskFile file = disk.open(prefix + first)) {
            file.write(record.frame().duplicate(), size);
        } catch (NoSuchFileException deleted) {
            files.remove(first);
            throw deleted;
        }
        files.put(first, size + record.frame().limit());
    }

    private long fileFor(long second) throws IOException {
        Map.Entry<Long, Long> last = files.floorEntry(second);
        if (last != null) {
            boolean hasSpace =
                    last.getValue() < limits.fileBytes()
                            && second - last.getKey() < limits.fileSeconds();
            if (hasSpace || last.getKey() == second) {
                return last.getKey();
            }
        }
        deleteOld(second);
        disk.create(prefix + second).close();
        files.put(second, 0L);
        return second;
    }

    /**
     * Deletes the oldest files beyond the limits. Expiry leaves as many files as the retention
     * period spans, so a clock that jumps ahead deletes little.
     */
    private void deleteOld(long nowSecond) throws IOException {
        int filesMin = limits.keptSeconds() / limits.fileSeconds() + 1;
        while (files.size() > 1) {
            long first = files.firstKey();
            boolean isOld =
                    files.size() > filesMin
                            && files.higherKey(first) < nowSecond - limits.keptSeconds();
            if (!isOld && bytes() + limits.fileBytes() <= limits.bytesMax()) {
                return;
            }
            long newest = files.lastKey();
            Invariants.check(first < newest, "the history keeps its newest file", first, newest);
            files.remove(first);
            disk.delete(prefix + first);
        }
    }

    private long bytes() {
        return files.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Visits the records from one second up to another, the newest file first.
     *
     * @param hasTime is asked after each file
     */
    ReadGaps read(
            long fromSecond,
            long toSecond,
            BooleanSupplier hasTime,
            HistoryFrames.Visitor visitor) {
        if (fromSecond >= toSecond) {
            return new ReadGaps(0, false);
        }
        HistoryFrames.Visitor within =
                (second, content) -> {
                    if (second >= fromSecond && second < toSecond) {
                        visitor.record(second, content);
                    }
                };
        unwritten.forEach(record -> HistoryFrames.read(record.frame().array(), within));
        boolean isDamaged = false;
        for (var file : files.headMap(toSecond, false).descendingMap().entrySet()) {
            isDamaged |= !read(file.getKey(), file.getValue(), within);
            if (file.getKey() <= fromSecond) {
                return new ReadGaps(0, isDamaged);
            }
            if (!hasTime.getAsBoolean()) {
                return new ReadGaps(file.getKey(), isDamaged);
            }
        }
        boolean isFull = bytes() + 2 * limits.fileBytes() > limits.bytesMax();
        return new ReadGaps(isFull ? files.firstKey() : 0, isDamaged);
    }

    private boolean read(long first, long size, HistoryFrames.Visitor visitor) {
        try (DiskFile file = disk.open(prefix + first)) {
            ByteBuffer bytes =
                    ByteBuffer.allocate(
                            (int) Math.min(Math.min(file.size(), size), READ_BYTES_MAX));
            file.read(bytes, 0);
            return HistoryFrames.read(bytes.array(), visitor) && bytes.limit() == size;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the second of the newest intact record, or 0. */
    long lastSecond() {
        long[] last = {0};
        var _ =
                read(
                        0,
                        Long.MAX_VALUE,
                        () -> last[0] == 0,
                        (second, _) -> last[0] = Math.max(last[0], second));
        return last[0];
    }
}
