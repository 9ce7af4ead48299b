package dev.stator.archive.importexport;

import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.JobRun;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** Begins the runs of exports and imports. */
public final class ImportExportRuns implements JobRun.Opener {
    private final Bucket.Opener buckets;
    private final LongSupplier wallMillis;
    private final ItemSource archive;

    /**
     * Imports parse one at a time, because a parsed record may take many times the size of its
     * text.
     */
    private final Lock parsing = new ReentrantLock(true);

    public ImportExportRuns(Bucket.Opener buckets, ItemSource archive, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.buckets = buckets;
        this.archive = archive;
    }

    @Override
    public JobRun open(JobOrder.Task task, JobProgress from, JobRun.Context context)
            throws IOException {
        return switch (task) {
            case JobOrder.Export export -> {
                ExportFiles files =
                        new ExportFiles(
                                export.importExport(), bucketOf(export.importExport()), wallMillis);
                files.begin();
                yield new ExportRun(new ExportRecords(archive, export, from), files, from);
            }
            case JobOrder.Import order ->
                    new ImportRun(
                            context,
                            order.importExport().table().id(),
                            new ImportFeed(order, bucketOf(order.importExport()), from),
                            parsing);
            default -> throw new IllegalArgumentException("not an import or export: " + task);
        };
    }

    private Bucket bucketOf(ImportExport importExport) throws IOException {
        return new ConfirmingBucket(
                buckets.open(importExport.table().accountId(), importExport.spec().path()));
    }
}
