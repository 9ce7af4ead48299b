package dev.stator.server.runtime;

import dev.stator.core.admission.CallCost;
import dev.stator.core.admission.Pace;
import dev.stator.core.autoadmin.context.OldArchivePort;
import dev.stator.core.jobs.JobWorker;
import dev.stator.core.jobs.LoadPort;
import dev.stator.model.ItemSize;
import dev.stator.server.archive.ArchiveAccess;
import dev.stator.server.archive.OldArchiveRunner;
import dev.stator.server.archive.PacedStep;
import dev.stator.server.archive.StepThread;
import dev.stator.storage.archive.jobs.ArchiveSource;
import dev.stator.storage.archive.jobs.ArchiveWorker;
import dev.stator.storage.archive.jobs.ItemSource;
import dev.stator.storage.archive.jobs.JobRun;
import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.old.OldSource;
import dev.stator.storage.transfer.TransferRuns;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * Runs the worker of a node on a thread of its own. The worker has jobs only while the node's
 * auto-admin leads.
 */
final class JobRunner implements AutoCloseable {
    /** Beside busy clients the jobs have this part of a processor, their writes included. */
    private static final int LEAST_PART = 20;

    private final ArchiveWorker worker;
    private final PacedStep steps;
    private final StepThread thread;
    private final Optional<OldArchiveRunner> old;

    JobRunner(NodePlan plan, DoubleSupplier clientLoad, Consumer<Throwable> onFailure) {
        old =
                plan.archive()
                        .map(archive ->
                                new OldArchiveRunner(
                                        plan.name(),
                                        archive,
                                        plan.memory().archivistBytes(),
                                        onFailure));
        ItemSource source = sourceOf(plan, old);
        worker =
                new ArchiveWorker(
                        source,
                        new TransferRuns(plan.jobs()::bucket, source, System::currentTimeMillis),
                        new JobRun.Surroundings(
                                counted(plan.jobs().loads()), System::nanoTime, this::wake));
        steps = new PacedStep(worker::step, new Pace(LEAST_PART), clientLoad);
        thread = new StepThread(plan.name() + "-jobs", steps, onFailure);
    }

    /** What a step loads is part of its cost. */
    private LoadPort counted(LoadPort port) {
        return (table, rows, then) -> {
            rows.forEach(row -> steps.causes(CallCost.ofWrite(ItemSize.of(row.item()))));
            port.load(table, rows, then);
        };
    }

    private static ItemSource sourceOf(NodePlan plan, Optional<OldArchiveRunner> old) {
        ArchiveAccess archive = plan.archive().orElse(null);
        if (archive == null) {
            return (_, _) -> {
                throw new IOException("this node reads no archive");
            };
        }
        // The other half is for the batches in flight, or for the second cursor of an export.
        long readerBytes = plan.memory().restoreBytes() / 2;
        ArchiveSource own =
                new ArchiveSource(
                        epoch ->
                                new Epoch(
                                        archive.store(),
                                        archive.seal(),
                                        archive.cluster().toString(),
                                        epoch),
                        readerBytes);
        return new OldSource(own, old.orElseThrow().archives(), readerBytes);
    }

    private void wake() {
        thread.wake();
    }

    JobWorker worker() {
        return worker;
    }

    Optional<OldArchivePort> oldArchives() {
        return old.map(OldArchiveRunner::archives);
    }

    void start() {
        old.ifPresent(OldArchiveRunner::start);
        thread.start();
    }

    @Override
    public void close() {
        thread.close();
        old.ifPresent(OldArchiveRunner::close);
    }
}
