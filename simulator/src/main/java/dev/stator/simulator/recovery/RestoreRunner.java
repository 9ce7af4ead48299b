package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.api.shapes.ImportExportResponse;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.model.Item;
import dev.stator.model.admin.JobCall.CancelJob;
import dev.stator.model.admin.JobCall.RestoreArchivedTable;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.backups.ExportTableToPointInTimeRequest;
import dev.stator.router.operations.backups.ImportTableRequest;
import dev.stator.router.operations.backups.RestoreTableToPointInTimeRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.Expectations.ExpectedBackup;
import dev.stator.simulator.recovery.Expectations.PointInTime;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import dev.stator.simulator.workload.TableCreation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs restores, exports and imports. Whatever succeeds must have the right items, under any fault.
 */
final class RestoreRunner {
    /**
     * A job of a few items that has not ended after this time counts as failed, and is cancelled.
     */
    private static final Duration JOB_MAX = Duration.ofSeconds(60);

    private static final int KILL_ONE_IN = 15;

    private final Site site;
    private final BlockingApi api;

    RestoreRunner(Site site) {
        this.site = site;
        this.api = site.api;
    }

    /** Returns why the backup was not restored. */
    Optional<String> failureOf(ExpectedBackup backup) {
        String target = site.newName("restored");
        return runJob(
                backup,
                new BackupRequest.RestoreTable(backup.arn(), target, RestoreOverrides.NONE),
                target,
                items -> {
                    site.simulation.happened(
                            backup.expiryMillis() == Long.MAX_VALUE
                                    ? RareEvent.BACKUP_RESTORED
                                    : RareEvent.SYSTEM_BACKUP_RESTORED);
                    verify(
                            backup,
                            backup.writes()
                                    .difference(items, backup.fromMillis(), backup.toMillis()));
                    if (!site.expected
                            .restored
                            .computeIfAbsent(backup.arn(), _ -> items)
                            .equals(items)) {
                        throw new ViolationException(
                                Property.CONTENTS, "two restores of " + backup + " differ");
                    }
                });
    }

    /** Returns why the point in time was not restored. */
    Optional<String> failureOf(PointInTime point) {
        String target = site.newName("restored");
        long calledMillis = api.nowMillis();
        return runJob(
                point,
                new OperatorRequest(
                        Operation.RESTORE_ARCHIVED_TABLE,
                        new RestoreArchivedTable(
                                Optional.empty(),
                                point.table().name(),
                                target,
                                point.millis() / 1_000.0)),
                target,
                items -> {
                    site.simulation.happened(RareEvent.TABLE_RESTORED);
                    verify(point, items, calledMillis);
                });
    }

    /** Returns why the table was not restored to the LatestRestorableDateTime that it shows. */
    Optional<String> failureOfLatest(RecoverableTable table) {
        PointInTimeRecovery reply =
                api.await("a latest restorable time", () -> api.recoveryOf(table.name()));
        PointInTime point = new PointInTime(table, reply.latestRestorableMillis());
        String target = site.newName("restored");
        long calledMillis = api.nowMillis();
        // The API shows an empty window as two equal times.
        return runJob(
                        point,
                        new RestoreTableToPointInTimeRequest(
                                table.name(),
                                target,
                                Optional.of(point.millis()),
                                RestoreOverrides.NONE),
                        target,
                        items -> verify(point, items, calledMillis))
                .filter(_ ->
                        reply.earliestRestorableMillis() < point.millis()
                                && !site.isLostToSizeBound(point));
    }

    /** Returns why an export of the point in time, or the import of that export, has failed. */
    Optional<String> failureOfExportImport(PointInTime point) {
        String target = site.newName("imported");
        long calledMillis = api.nowMillis();
        ImportExportSpec.Format format =
                site.any(
                        List.of(
                                ImportExportSpec.Format.DYNAMODB_JSON,
                                ImportExportSpec.Format.ION));
        String table =
                api.get(
                                new DescribeTableRequest(point.table().name()),
                                DescribeTableRequest.Response.class)
                        .table()
                        .tableArn()
                        .orElseThrow();
        Optional<BlockingApi.Answer> answer =
                api.attempt(
                        new ExportTableToPointInTimeRequest(
                                table,
                                Optional.of(target),
                                new ImportExportSpec.Export(
                                        pathOf(target),
                                        format,
                                        false,
                                        Optional.of(point.millis()),
                                        Optional.empty(),
                                        ImportExportSpec.Sse.NONE,
                                        ExportFilter.NONE)),
                        JOB_MAX);
        ImportExportResponse begun =
                answer.flatMap(reply -> reply.as(ImportExportResponse.class)).orElse(null);
        if (begun == null) {
            return Optional.of("its export is refused: " + describe(answer));
        }
        Job export = awaitEnd(job -> job.id() == begun.importExport().id());
        if (export.state() != Job.State.DONE) {
            return Optional.of("its export has not succeeded: " + export.detail());
        }
        ImportExportSpec.Import spec =
                new ImportExportSpec.Import(
                        pathOf(
                                "%s/AWSDynamoDB/%s/data/"
                                        .formatted(target, begun.importExport().name())),
                        format,
                        ImportExportSpec.Compression.GZIP,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());
        return runJob(
                        "the export of " + point,
                        new ImportTableRequest(
                                TableCreation.spread(target, 1), Optional.of(target), spec),
                        target,
                        items -> {
                            site.simulation.happened(RareEvent.EXPORT_IMPORTED);
                            verify(point, items, calledMillis);
                        })
                .filter(_ ->
                        export.progress().items() > 0
                                || point.table()
                                        .writes()
                                        .difference(Map.of(), point.millis(), point.millis())
                                        .isPresent());
    }

    private static String describe(Optional<BlockingApi.Answer> answer) {
        return answer.map(BlockingApi.Answer::toString).orElse("no answer");
    }

    private static BucketPath pathOf(String prefix) {
        return new BucketPath("bucket", Optional.empty(), Optional.of(prefix));
    }

    /** A restore to a time after its own call must have the writes before that call. */
    static void verify(PointInTime point, Map<String, Item> items, long calledMillis) {
        verify(
                point,
                point.table()
                        .writes()
                        .differenceAt(
                                items, Math.min(point.millis(), calledMillis), point.millis()));
    }

    private static void verify(Object source, Optional<String> difference) {
        if (difference.isPresent()) {
            throw new ViolationException(
                    Property.CONTENTS, "in a copy of %s, %s".formatted(source, difference.get()));
        }
    }

    private Optional<String> runJob(
            Object source,
            ApiRequest request,
            String target,
            Consumer<Map<String, Item>> verifier) {
        Optional<BlockingApi.Answer> answer = api.attempt(request, JOB_MAX);
        // An attempt whose answer was lost may have created the table.
        if (answer.flatMap(BlockingApi.Answer::response).isEmpty()
                && api.statusOf(target).isEmpty()) {
            String refusal =
                    answer.flatMap(BlockingApi.Answer::error)
                            .map(ApiError::toString)
                            .orElse("no answer");
            site.note("refuses %s: %s".formatted(source, refusal));
            return Optional.of(describe(answer));
        }
        Job job =
                awaitEnd(each ->
                        target.equals(
                                switch (each.definition()) {
                                    case Job.Restoring restoring -> restoring.targetName();
                                    case Job.ImportingExporting importExport ->
                                            importExport.tableName();
                                }));
        site.note("%s from %s is %s %s".formatted(target, source, job.state(), job.detail()));
        api.until(
                "the end of " + target,
                () -> api.statusOf(target).orElse(TableStatus.ACTIVE) == TableStatus.ACTIVE);
        if (job.state() == Job.State.DONE) {
            verifier.accept(api.scan(target));
        }
        api.ask(new DeleteTableRequest(target));
        return Optional.of(job.state() + ": " + job.detail())
                .filter(_ -> job.state() != Job.State.DONE);
    }

    private Job awaitEnd(Predicate<Job> isMeant) {
        if (site.random.nextInt(KILL_ONE_IN) == 0) {
            site.killNode();
        }
        Supplier<Optional<Job>> listed = () -> api.jobs().stream().filter(isMeant).findFirst();
        Job job =
                api.poll(JOB_MAX, () -> listed.get().filter(Job::hasEnded))
                        .orElseGet(() -> api.await("a job", listed));
        if (!job.hasEnded()) {
            api.ask(new OperatorRequest(Operation.CANCEL_JOB, new CancelJob(job.id())));
        }
        return job;
    }
}
