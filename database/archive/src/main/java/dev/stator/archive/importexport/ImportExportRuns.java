package dev.stator.archive.importexport;

import dev.stator.archive.jobs.Division;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.JobRun;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import java.io.IOException;
import java.util.List;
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
    public JobRun open(JobOrder.Task task, JobScope scope, JobProgress from, JobRun.Context context)
            throws IOException {
        return switch (task) {
            case JobOrder.Export export -> open(export, scope, from);
            case JobOrder.Import order when scope instanceof JobScope.Dividing bounds -> {
                ImportObjects objects =
                        new ImportObjects(
                                order.importExport().spec(), bucketOf(order.importExport()));
                yield new Division(() -> objects.parts(bounds));
            }
            case JobOrder.Import order ->
                    new ImportRun(
                            context,
                            order.importExport().table().id(),
                            new ImportFeed(order, scope, bucketOf(order.importExport()), from),
                            parsing);
            default -> throw new IllegalArgumentException("not an import or export: " + task);
        };
    }

    private JobRun open(JobOrder.Export task, JobScope scope, JobProgress from) throws IOException {
        ImportExport export = task.importExport();
        ExportFiles files = new ExportFiles(export, scope, bucketOf(export), wallMillis);
        files.begin();
        if (scope instanceof JobScope.Dividing bounds) {
            KeyRange range =
                    ((ImportExportSpec.Export) export.spec())
                            .filter()
                            .bindTo(export.table().key())
                            .range();
            return range.isEmpty()
                    ? new Division(List::of)
                    : Division.ofKeys(archive, task.sourceAt(export.atMicros()), range, bounds);
        }
        return new ExportRun(new ExportRecords(archive, task, scope, from), files, scope, from);
    }

    private Bucket bucketOf(ImportExport importExport) throws IOException {
        return new ConfirmingBucket(
                buckets.open(importExport.table().accountId(), importExport.spec().path()));
    }
}
