package dev.stator.storageengine.wal;

import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Files of segments that were given up, kept to become segments again: their blocks are there
 * already, so that nothing has to be written ahead of the log, and none are given back to the file
 * system, which takes long. Measured (ext4, mounted with discard, under load): 100 ms for a file of
 * 64 MiB, in which no write was acknowledged.
 *
 * <p>They hold frames of segments that were given up durably, and become segments with higher
 * numbers; since a frame is bound to the number of its segment, none of these is valid ever again.
 * For the same reason a segment that recovery takes back is deleted and not kept: its number is
 * used once more.
 */
final class SpareFiles {
    /**
     * As many as a busy log gives up at a time. More are deleted: a log that grew for a while is to
     * become small again.
     */
    private static final int KEPT_MAX = 4;

    private static final String SUFFIX = ".spare";

    private final Disk disk;
    private final ArrayDeque<String> names = new ArrayDeque<>();

    /** With what an earlier process kept. */
    SpareFiles(Disk disk) throws IOException {
        this.disk = disk;
        disk.list().stream().filter(name -> name.endsWith(SUFFIX)).forEach(names::add);
    }

    /** Removes segments from the log, durably: the first, and those up to the last exclusively. */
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
        // Before any of them is written to: after a crash it may be a segment of its old number.
        disk.syncDirectory();
        names.addAll(taken);
    }

    void deleteAll() throws IOException {
        for (String name = names.poll(); name != null; name = names.poll()) {
            disk.delete(name);
        }
    }

    /** A file to make the next segment from; null where there is none. */
    @Nullable String next() {
        return names.poll();
    }
}
