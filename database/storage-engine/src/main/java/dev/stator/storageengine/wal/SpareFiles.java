package dev.stator.storageengine.wal;

import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the files of released segments for reuse. Their blocks are allocated, so they need no
 * preallocation. Deleting them would also be slow: 100 ms for a file of 64 MiB, during which no
 * write was acknowledged (measured on ext4, mounted with discard, under load).
 *
 * <p>A file is released durably, and reused under a higher segment number. A frame's checksum
 * covers that number, so its old frames are never valid again. For the same reason, a segment that
 * recovery removes is deleted and not kept: its number is used again.
 */
final class SpareFiles {
    /**
     * The most files that are kept, which is what a busy WAL releases at a time. Others are
     * deleted, so that a WAL shrinks again after it has grown.
     */
    private static final int KEPT_MAX = 4;

    private static final String SUFFIX = ".spare";

    private final Disk disk;
    private final ArrayDeque<String> names = new ArrayDeque<>();

    /** Takes over the files that an earlier process has kept. */
    SpareFiles(Disk disk) throws IOException {
        this.disk = disk;
        disk.list().stream().filter(name -> name.endsWith(SUFFIX)).forEach(names::add);
    }

    /** Durably removes the segments from {@code first} up to, but excluding, {@code last}. */
    void takeSegments(long first, long last) throws IOException {
        List<String> taken = new ArrayList<>();
        for (long number = first; number < last; number++) {
            String segment = Segment.name(number);
            if (names.size() + taken.size() < KEPT_MAX) {
                disk.rename(segment, segment + SUFFIX);
                taken.add(segment + SUFFIX);
            } else {
                disk.delete(segment);
            }
        }
        // The sync precedes any reuse. Otherwise a crash could bring a file back under its old
        // number.
        disk.syncDirectory();
        names.addAll(taken);
    }

    void deleteAll() throws IOException {
        for (String name = names.poll(); name != null; name = names.poll()) {
            disk.delete(name);
        }
    }

    /** Returns a file to reuse for the next segment, or null. */
    @Nullable String next() {
        return names.poll();
    }
}
