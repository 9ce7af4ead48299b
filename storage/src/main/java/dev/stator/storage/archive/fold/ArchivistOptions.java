package dev.stator.storage.archive.fold;

import dev.stator.generator.Withers;
import java.util.concurrent.TimeUnit;

/**
 * The sizes and times of an archivist.
 *
 * @param memoryBytes what it holds of versions; one log object and the manifest come on top. The
 *     sizes of layers and parts follow from it
 * @param holeWaitMicros how long a hole may wait for another replica before a base is wanted
 * @param sizeBoundBytes what the layers may take, also during a merge; zero for no bound
 * @param checkPeriodMicros every object is read once in this time at least
 * @param mergePeriodMicros the time between merges of all layers, unless they are very large
 * @param graceMicros how long a replaced layer stays, so that readers need not begin again
 * @param slackMicros how much more is kept than a window shows, so that there is time to pin its
 *     earliest moment
 */
@Withers
public record ArchivistOptions(
        long memoryBytes,
        long holeWaitMicros,
        long sizeBoundBytes,
        long checkPeriodMicros,
        long mergePeriodMicros,
        long graceMicros,
        long slackMicros)
        implements ArchivistOptionsWithers {

    private static final int MEMORY_BYTES_MIN = 4 << 10;
    private static final int PART_BYTES_MAX = 8 << 20;
    private static final int BUFFER_BYTES_MAX = 64 << 20;

    public ArchivistOptions {
        if (memoryBytes < MEMORY_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "an archivist with " + memoryBytes + " bytes of memory");
        }
        if (checkPeriodMicros <= 0 || mergePeriodMicros <= 0) {
            throw new IllegalArgumentException("an archivist's periods must be positive");
        }
    }

    public static ArchivistOptions of(long memoryBytes) {
        return new ArchivistOptions(
                memoryBytes,
                TimeUnit.MINUTES.toMicros(2),
                0,
                TimeUnit.DAYS.toMicros(1),
                TimeUnit.DAYS.toMicros(1),
                TimeUnit.SECONDS.toMicros(10),
                TimeUnit.MINUTES.toMicros(10));
    }

    /**
     * Only the default archive has a bound, and a copy of the data directory has its own of that.
     */
    boolean isShared() {
        return sizeBoundBytes == 0 || sizeBoundBytes == Long.MAX_VALUE;
    }

    long bufferBytes() {
        return Math.min(BUFFER_BYTES_MAX, memoryBytes / 4);
    }

    long digestBytes() {
        return memoryBytes / 8;
    }

    int partBytes() {
        return (int) Math.min(PART_BYTES_MAX, memoryBytes / 16);
    }
}
