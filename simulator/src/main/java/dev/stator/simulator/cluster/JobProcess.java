package dev.stator.simulator.cluster;

import dev.stator.archive.importexport.ImportExportRuns;
import dev.stator.archive.jobs.ArchiveSource;
import dev.stator.archive.jobs.ArchiveWorker;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.JobRun;
import dev.stator.archive.old.OldArchives;
import dev.stator.archive.old.OldSource;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.simulator.plant.ArchiveBugs;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The thread of one incarnation of a node that moves the data of jobs. */
final class JobProcess {
    private static final long READER_BYTES = 64 << 10;

    private final ArchiveHost process;
    private final StepProcess thread;
    private final ArchiveWorker worker;

    JobProcess(ArchiveHost process, SimulatedArchive archive, OldArchives old) {
        this.process = process;
        this.thread = new StepProcess(process, archive);
        String cluster = archive.cluster().toString();
        ArchiveSource own =
                new ArchiveSource(
                        epoch -> new Epoch(thread.store(), archive.seal(), cluster, epoch),
                        READER_BYTES);
        ItemSource source = new OldSource(own, old, READER_BYTES);
        SimulatedBucket bucket = new SimulatedBucket(thread.client(), archive);
        this.worker =
                new ArchiveWorker(
                        source,
                        new ImportExportRuns((_, _) -> bucket, source, process::wallClockMillis),
                        new JobRun.Context(this::load, process::clockNanos, thread::wake),
                        ArchiveWorker.Concurrency.NONE);
    }

    void start() {
        thread.start(() -> process.clock().realNanos(TimeUnit.MILLISECONDS.toNanos(worker.step())));
    }

    JobWorker worker() {
        return worker;
    }

    private void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then) {
        List<LoadPort.Row> sent = ArchiveBugs.plant(process.bug(), rows);
        process.load(table, sent, then);
    }
}
