package dev.stator.server.roles.archive;

import dev.stator.archive.compaction.Archiver;
import dev.stator.archive.compaction.ArchiverOptions;
import dev.stator.protocol.admission.Pacer;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the archivist on a thread of its own while this node's auto-admin has an assignment for it.
 * A bug in the archivist does not stop the node, because it would then stop each successor too. It
 * is reported, and a new archivist begins from the latest manifest.
 */
public final class ArchivistRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ArchivistRunner.class);

    private static final long IDLE_MILLIS = 1_000;
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A hole waits for so many uploads of the other replicas. */
    private static final int HOLE_UPLOADS = 4;

    /** Beside busy clients the archivist has this part of a processor, unless it is behind. */
    private static final int LEAST_PART = 4;

    private static final long HOLE_MILLIS_MIN = 15_000;

    private final ArchiveAccess access;
    private final ArchiverOptions options;
    private final StepThread thread;
    private final LongSupplier wallMillis;
    private volatile @Nullable ArchiveAssignment assignment;
    private volatile Optional<ArchiveStatus> status = Optional.empty();

    /** Auto-admin's thread owns this. */
    private boolean isStarted;

    // The archivist's thread owns these.
    private final StoreFitness fitness;
    private @Nullable Archiver archivist;
    private long restartAtNanos = System.nanoTime();
    private String lastError = "";

    public ArchivistRunner(
            String node,
            ArchiveAccess access,
            long memoryBytes,
            DoubleSupplier clientLoad,
            LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.access = access;
        this.fitness = new StoreFitness(access.probe(), access.cluster());
        long holeMillis = Math.max(HOLE_MILLIS_MIN, HOLE_UPLOADS * access.uploadPeriodMillis());
        this.options =
                ArchiverOptions.of(memoryBytes)
                        .withHoleWaitMicros(TimeUnit.MILLISECONDS.toMicros(holeMillis))
                        .withSizeBoundBytes(access.sizeBytesMax());
        DoubleSupplier yieldsTo =
                () -> archivist != null && archivist.isBehind() ? 0 : clientLoad.getAsDouble();
        this.thread =
                new StepThread(
                        node + "-archivist",
                        new PacedStep(this::step, new Pacer(LEAST_PART), yieldsTo),
                        this::report);
    }

    void assign(ArchiveAssignment next) {
        assignment = next;
        if (!isStarted) {
            isStarted = true;
            thread.start();
        }
        thread.wake();
    }

    void dismiss() {
        assignment = null;
        thread.wake();
    }

    /** Returns the last status, if it answers the present claim. */
    Optional<ArchiveStatus> status() {
        ArchiveAssignment present = assignment;
        return status.filter(told -> present != null && told.token() == present.claim().token());
    }

    private long step() {
        ArchiveAssignment present = assignment;
        if (present == null) {
            archivist = null;
            status = Optional.empty();
            return Long.MAX_VALUE;
        }
        if (System.nanoTime() - restartAtNanos < 0) {
            return IDLE_MILLIS;
        }
        try {
            if (archivist == null) {
                archivist =
                        new Archiver(
                                access.store(),
                                access.seal(),
                                access.cluster().toString(),
                                options);
            }
            long nowMicros = TimeUnit.MILLISECONDS.toMicros(wallMillis.getAsLong());
            boolean hasMore = archivist.step(present, nowMicros, System.nanoTime());
            ArchiveStatus told = archivist.status();
            if (present.level() >= FeatureLevel.STORE_PROBE && told.lastError().isEmpty()) {
                fitness.probeIfDue(System.nanoTime());
            }
            publish(fitness.finding().map(told::with).orElse(told));
            return hasMore ? 0 : IDLE_MILLIS;
        } catch (RuntimeException e) {
            archivist = null;
            restartAtNanos = System.nanoTime() + RESTART_NANOS;
            report(e);
            return IDLE_MILLIS;
        }
    }

    private void publish(ArchiveStatus told) {
        if (lastError.isEmpty() && !told.lastError().isEmpty()) {
            LOG.warn("the archiver fails: {}", told.lastError());
        } else if (!lastError.isEmpty() && told.lastError().isEmpty()) {
            LOG.warn("the archiver works again");
        }
        lastError = told.lastError();
        // The findings that an epoch opens with were logged by earlier tenures.
        status.filter(before -> before.state() == ArchiveStatus.State.OPEN)
                .ifPresent(before ->
                        told.findings().stream()
                                .filter(each ->
                                        each.kind() == ArchiveStatus.Finding.Kind.COPY
                                                && !before.findings().contains(each))
                                .forEach(each -> LOG.warn("{}", each.detail())));
        status = Optional.of(told);
    }

    private void report(Throwable cause) {
        LOG.error("the archiver has stopped: {}", cause, cause);
        ArchiveAssignment present = assignment;
        if (present != null) {
            ArchiveAssignment.Claim claim = present.claim();
            status =
                    Optional.of(
                            ArchiveStatus.without(
                                    claim.epoch(),
                                    claim.token(),
                                    ArchiveStatus.State.OPENING,
                                    cause.toString()));
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
