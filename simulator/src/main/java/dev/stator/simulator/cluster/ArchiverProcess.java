package dev.stator.simulator.cluster;

import dev.stator.archive.compaction.Archiver;
import dev.stator.archive.compaction.ArchiverOptions;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.simulator.plant.ArchiveBugs;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The archiver's thread in one incarnation of a node. */
final class ArchiverProcess {
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A hole is waited for longer than faults last. */
    private static final long HOLE_WAIT_MICROS = TimeUnit.SECONDS.toMicros(40);

    /** This is so short that readers meet deleted sorted runs. */
    private static final long GRACE_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

    /**
     * This is so small that a sorted run has several files, and a full copy several sorted runs.
     */
    private static final long MEMORY_BYTES = 512 << 10;

    private final ArchiveHost process;
    private final StepProcess thread;
    private final Archiver archiver;
    private @Nullable ArchiveAssignment assignment;
    private Optional<ArchiveStatus> status = Optional.empty();

    ArchiverProcess(ArchiveHost process, SimulatedArchive archive) {
        this.process = process;
        this.thread = new StepProcess(process, archive);
        this.archiver =
                new Archiver(
                        ArchiveBugs.plant(process.bug(), thread.store()),
                        archive.seal(),
                        archive.cluster().toString(),
                        options(archive.storage()));
    }

    private static ArchiverOptions options(SimulatedArchive.StorageOptions storage) {
        return new ArchiverOptions(
                MEMORY_BYTES,
                HOLE_WAIT_MICROS,
                storage.sizeBoundBytes(),
                storage.periodMicros(),
                storage.periodMicros(),
                GRACE_MICROS,
                ArchiverOptions.of(MEMORY_BYTES).slackMicros(),
                storage.sectionGroups());
    }

    void start() {
        thread.start(this::step);
    }

    /**
     * @param next null stops the archiver
     */
    void assign(@Nullable ArchiveAssignment next) {
        assignment = next;
        status = status.filter(_ -> next != null);
        thread.wake();
    }

    Optional<ArchiveStatus> status() {
        return status;
    }

    private long step() {
        if (assignment == null) {
            return IDLE_NANOS;
        }
        long nowMicros = TimeUnit.MILLISECONDS.toMicros(process.agreedMillis());
        boolean hasMore = archiver.step(assignment, nowMicros, process.clockNanos());
        status = Optional.of(ArchiveBugs.plant(process.bug(), archiver.status()));
        return hasMore ? 0 : IDLE_NANOS;
    }
}
