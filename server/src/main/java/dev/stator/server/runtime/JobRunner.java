package dev.stator.server.runtime;

import dev.stator.core.autoadmin.context.OldArchivePort;
import dev.stator.storage.archive.old.OldSource;
import dev.stator.server.archive.OldArchiveRunner;
import dev.stator.core.jobs.JobWorker;
import dev.stator.server.archive.ArchiveAccess;
import dev.stator.server.archive.StepThread;
import dev.stator.storage.archive.jobs.ArchiveSource;
import dev.stator.storage.archive.jobs.ArchiveWorker;
import dev.stator.storage.archive.layer.Epoch;
import java.util.function.Consumer;

/**
 * Runs the worker of a node on a thread of its own. The worker has jobs only while the node's
 * auto-admin leads.
 */
final class JobRunner implements AutoCloseable {
    private final ArchiveWorker worker;
    private final StepThread thread;
    private final OldArchiveRunner old;

    JobRunner(NodePlan plan, ArchiveAccess archive, Consumer<Throwable> onFailure) {
        // The other half is for the batches in flight.
        long readerBytes = plan.memory().restoreBytes() / 2;
        ArchiveSource source =
                new ArchiveSource(
                        epoch ->
                                new Epoch(
                                        archive.store(),
                                        archive.seal(),
                                        archive.cluster().toString(),
                                        epoch),
                        readerBytes);
        old = new OldArchiveRunner(plan.name(), archive, plan.memory().archivistBytes(), onFailure);
        worker =
                new ArchiveWorker(
                        new OldSource(source, old.archives(), readerBytes),
                        plan.loads(),
                        System::nanoTime,
                        this::wake);
        thread = new StepThread(plan.name() + "-jobs", worker::step, onFailure);
    }

    private void wake() {
        thread.wake();
    }

    JobWorker worker() {
        return worker;
    }

    OldArchivePort oldArchives() {
        return old.archives();
    }

    void start() {
        old.start();
        thread.start();
    }

    @Override
    public void close() {
        thread.close();
        old.close();
    }
}
