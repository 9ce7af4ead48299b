package dev.stator.simulator.cluster;

import dev.stator.archive.compaction.Archiver;
import dev.stator.archive.compaction.ArchiverOptions;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.parts.PartQueue;
import dev.stator.archive.parts.PartWorker;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartWorkerPort;
import dev.stator.simulator.plant.ArchiveBugs;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The thread of one incarnation of a node that runs the archiver, or does parts for another node's.
 */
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

    /** Every other machine has this, so that its merges have several parts. */
    private static final long SMALL_MEMORY_BYTES = 64 << 10;

    private final ArchiveHost process;
    private final StepProcess thread;
    private final PartQueue parts;
    private final Archiver archiver;
    private final PartWorker worker;
    private @Nullable ArchiveAssignment assignment;
    private Optional<ArchiveStatus> status = Optional.empty();

    ArchiverProcess(ArchiveHost process, SimulatedArchive archive) {
        this.process = process;
        this.thread = new StepProcess(process, archive);
        ArchiverOptions options =
                options(
                        archive.storage(),
                        process.id().low() % 2 == 0 ? MEMORY_BYTES : SMALL_MEMORY_BYTES);
        ObjectStore store = ArchiveBugs.plant(process.bug(), thread.store());
        this.parts = new PartQueue(thread::wake);
        this.worker =
                new PartWorker(
                        epoch ->
                                new Epoch(
                                        store, archive.seal(), archive.cluster().toString(), epoch),
                        options.partSizes(),
                        thread::wake);
        this.archiver =
                new Archiver(store, archive.seal(), archive.cluster().toString(), options, parts);
    }

    private static ArchiverOptions options(
            SimulatedArchive.StorageOptions storage, long memoryBytes) {
        return new ArchiverOptions(
                memoryBytes,
                HOLE_WAIT_MICROS,
                storage.sizeBoundBytes(),
                storage.periodMicros(),
                storage.periodMicros(),
                GRACE_MICROS,
                ArchiverOptions.of(memoryBytes).slackMicros(),
                storage.sectionGroups(),
                false);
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

    PartSourcePort partSource() {
        return new ObservedParts(parts, process);
    }

    PartWorkerPort partWorker() {
        return worker;
    }

    private long step() {
        if (assignment == null) {
            return worker.step() ? 0 : IDLE_NANOS;
        }
        long nowMicros = TimeUnit.MILLISECONDS.toMicros(process.agreedMillis());
        boolean hasMore = archiver.step(assignment, nowMicros, process.clockNanos());
        status = Optional.of(ArchiveBugs.plant(process.bug(), archiver.status()));
        return hasMore ? 0 : IDLE_NANOS;
    }
}
