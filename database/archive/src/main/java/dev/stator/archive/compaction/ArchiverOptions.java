package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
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
 * @param sectionGroups a manifest with more groups is large: it is stored in sections of up to
 *     twice so many, and followed by a pause
 */
@Withers
public record ArchiverOptions(
        long memoryBytes,
        long holeWaitMicros,
        long sizeBoundBytes,
        long checkPeriodMicros,
        long mergePeriodMicros,
        long graceMicros,
        long slackMicros,
        int sectionGroups)
        implements ArchiverOptionsWithers {

    private static final int MEMORY_BYTES_MIN = 4 << 10;
    private static final int FILE_BYTES_MAX = 8 << 20;
    private static final int BUFFER_BYTES_MAX = 64 << 20;
    private static final long SECTION_PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

    /** By then every group has a new mark. */
    private static final long PAUSE_MICROS_MAX = TimeUnit.SECONDS.toMicros(30);

    public ArchiverOptions {
        if (memoryBytes < MEMORY_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "an archivist with " + memoryBytes + " bytes of memory");
        }
        if (checkPeriodMicros <= 0 || mergePeriodMicros <= 0) {
            throw new IllegalArgumentException("an archivist's periods must be positive");
        }
    }

    public static ArchiverOptions of(long memoryBytes) {
        return new ArchiverOptions(
                memoryBytes,
                TimeUnit.MINUTES.toMicros(2),
                0,
                TimeUnit.DAYS.toMicros(1),
                TimeUnit.DAYS.toMicros(1),
                TimeUnit.SECONDS.toMicros(10),
                TimeUnit.MINUTES.toMicros(10),
                Manifests.SECTION_GROUPS);
    }

    /**
     * Only the default archive has a bound, and a copy of the data directory has its own of that.
     */
    boolean isShared() {
        return sizeBoundBytes == 0 || sizeBoundBytes == Long.MAX_VALUE;
    }

    /** Returns for how long the changes after a manifest wait for the next one. */
    long pauseMicrosAfter(Manifest manifest) {
        // A hold or a part takes about a quarter of a group's time.
        long rest =
                manifest.sharing().holds().size()
                        + manifest.sortedRuns().stream()
                                .mapToLong(sortedRun -> sortedRun.files().size())
                                .sum();
        long groups = Math.max(sectionGroups, manifest.groupCount() + rest / 4);
        return manifest.sections().isEmpty()
                ? 0
                : Math.min(PAUSE_MICROS_MAX, SECTION_PAUSE_MICROS * groups / sectionGroups);
    }

    long bufferBytes() {
        return Math.min(BUFFER_BYTES_MAX, memoryBytes / 4);
    }

    long digestBytes() {
        return memoryBytes / 8;
    }

    int fileBytes() {
        return (int) Math.min(FILE_BYTES_MAX, memoryBytes / 16);
    }
}
