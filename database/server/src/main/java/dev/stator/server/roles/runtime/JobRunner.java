package dev.stator.server.roles.runtime;

import dev.stator.archive.importexport.ImportExportRuns;
import dev.stator.archive.jobs.ArchiveSource;
import dev.stator.archive.jobs.ArchiveWorker;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.JobRun;
import dev.stator.archive.old.OldSource;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.model.ItemSize;
import dev.stator.protocol.admission.CallCost;
import dev.stator.protocol.admission.Pacer;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.server.roles.archive.ArchiveAccess;
import dev.stator.server.roles.archive.OldArchiveRunner;
import dev.stator.server.roles.archive.PacedStep;
import dev.stator.server.roles.archive.StepThread;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * Runs the worker of a node on a thread of its own, and the steps of its jobs on further ones. The
 * worker has whole jobs while the node's auto-admin leads, and otherwise parts of them.
 */
final class JobRunner implements AutoCloseable {
    /** While clients are busy, the jobs get a twentieth of a processor, their writes included. */
    private static final int CPU_SHARE_DIVISOR = 20;

    /** A step that waits for an unresponsive store does not hold up the stop of its process. */
    private static final int STOP_WAIT_SECONDS = 2;

    private final ArchiveWorker worker;
    private final PacedStep steps;
    private final StepThread thread;

    /**
     * Each job has at most one step here. Like a {@link StepThread}, its threads are never
     * interrupted.
     */
    private final ExecutorService pool;

    /** The cost of steps that has not been charged to the pacer yet. */
    private final AtomicLong costNanos = new AtomicLong();

    private volatile boolean isClosed;

    private final Optional<OldArchiveRunner> old;

    JobRunner(NodePlan plan, DoubleSupplier clientLoad, Consumer<Throwable> onFailure) {
        old =
                plan.archive()
                        .map(archive ->
                                new OldArchiveRunner(
                                        plan.name(),
                                        archive,
                                        plan.memory().archiverBytes(),
                                        onFailure));
        pool =
                Executors.newCachedThreadPool(
                        BackgroundWork.threads(
                                Thread.ofPlatform()
                                        .daemon()
                                        .name(plan.name() + "-jobs")
                                        .uncaughtExceptionHandler((_, e) -> {
                                            if (!isClosed) {
                                                onFailure.accept(e);
                                            }
                                        })
                                        .factory()));
        ItemSource source = sourceOf(plan, old);
        worker =
                new ArchiveWorker(
                        source,
                        new ImportExportRuns(
                                plan.jobs()::bucket, source, System::currentTimeMillis),
                        new JobRun.Context(
                                counted(plan.jobs().loads()), System::nanoTime, this::wake),
                        new ArchiveWorker.Concurrency(this::execute, plan.memory().jobSlots()));
        steps = new PacedStep(this::step, new Pacer(CPU_SHARE_DIVISOR), clientLoad);
        thread = new StepThread(plan.name() + "-jobs", steps, onFailure);
    }

    private long step() {
        steps.addCost(costNanos.getAndSet(0));
        return worker.step();
    }

    private void execute(Runnable step) {
        pool.execute(() -> {
            long beganNanos = PacedStep.processorNanos();
            step.run();
            costNanos.addAndGet(PacedStep.processorNanos() - beganNanos);
            wake();
        });
    }

    /** Wraps the port, so that the rows that a step writes add to its cost. */
    private LoadPort counted(LoadPort port) {
        return (table, rows, then) -> {
            rows.forEach(row -> costNanos.addAndGet(CallCost.ofWrite(ItemSize.of(row.item()))));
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
        long readerBytes = plan.memory().restoreBytes() / plan.memory().jobSlots();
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
        isClosed = true;
        thread.close();
        pool.shutdown();
        try {
            var _ = pool.awaitTermination(STOP_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        old.ifPresent(OldArchiveRunner::close);
    }
}
