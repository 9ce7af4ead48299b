package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.api.shapes.TransferResponse;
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
import dev.stator.simulator.recovery.Promises.Moment;
import dev.stator.simulator.recovery.Promises.Saved;
import dev.stator.simulator.recovery.Promises.Table;
import dev.stator.simulator.workload.TableCreation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Restores, exports and imports. Whatever succeeds must have the right items, under any fault. */
final class Restores {
    /**
     * A job of a few items that has not ended after this time counts as failed, and is cancelled.
     */
    private static final Duration JOB_MAX = Duration.ofSeconds(60);

    private static final int KILL_ONE_IN = 15;

    private final Site site;
    private final Api api;

    Restores(Site site) {
        this.site = site;
        this.api = site.api;
    }

    /** Returns why the backup was not restored. */
    Optional<String> failureOf(Saved backup) {
        String target = site.newName("restored");
        return fill(
                backup,
                new BackupRequest.RestoreTable(backup.arn(), target, RestoreOverrides.NONE),
                target,
                items -> {
                    site.simulation.happened(
                            backup.expiryMillis() == Long.MAX_VALUE
                                    ? RareEvent.BACKUP_RESTORED
                                    : RareEvent.SYSTEM_BACKUP_RESTORED);
                    judge(
                            backup,
                            backup.writes()
                                    .difference(items, backup.fromMillis(), backup.toMillis()));
                    if (!site.promises
                            .restored
                            .computeIfAbsent(backup.arn(), _ -> items)
                            .equals(items)) {
                        throw new BrokenPromise(
                                Property.CONTENTS, "two restores of " + backup + " differ");
                    }
                });
    }

    /** Returns why the moment was not restored. */
    Optional<String> failureOf(Moment moment) {
        String target = site.newName("restored");
        long calledMillis = api.nowMillis();
        return fill(
                moment,
                new OperatorRequest(
                        Operation.RESTORE_ARCHIVED_TABLE,
                        new RestoreArchivedTable(
                                Optional.empty(),
                                moment.table().name(),
                                target,
                                moment.millis() / 1_000.0)),
                target,
                items -> {
                    site.simulation.happened(RareEvent.TABLE_RESTORED);
                    judge(moment, items, calledMillis);
                });
    }

    /** Returns why the table was not restored to the LatestRestorableDateTime that it shows. */
    Optional<String> failureOfLatest(Table table) {
        PointInTimeRecovery told =
                api.await("a latest restorable time", () -> api.recoveryOf(table.name()));
        Moment moment = new Moment(table, told.latestRestorableMillis());
        String target = site.newName("restored");
        long calledMillis = api.nowMillis();
        // The API cannot show an empty window but by two equal times.
        return fill(
                        moment,
                        new RestoreTableToPointInTimeRequest(
                                table.name(),
                                target,
                                Optional.of(moment.millis()),
                                RestoreOverrides.NONE),
                        target,
                        items -> judge(moment, items, calledMillis))
                .filter(_ ->
                        told.earliestRestorableMillis() < moment.millis()
                                && !site.hasBoundTaken(moment));
    }

    /** Returns why an export of the moment, or the import of that export, has failed. */
    Optional<String> failureOfTransfer(Moment moment) {
        String target = site.newName("imported");
        long calledMillis = api.nowMillis();
        ImportExportSpec.Format format =
                site.any(
                        List.of(
                                ImportExportSpec.Format.DYNAMODB_JSON,
                                ImportExportSpec.Format.ION));
        String table =
                api.get(
                                new DescribeTableRequest(moment.table().name()),
                                DescribeTableRequest.Response.class)
                        .table()
                        .tableArn()
                        .orElseThrow();
        Optional<Api.Answer> answer =
                api.attempt(
                        new ExportTableToPointInTimeRequest(
                                table,
                                Optional.of(target),
                                new ImportExportSpec.Export(
                                        pathOf(target),
                                        format,
                                        false,
                                        Optional.of(moment.millis()),
                                        Optional.empty(),
                                        ImportExportSpec.Sse.NONE,
                                        ExportFilter.NONE)),
                        JOB_MAX);
        TransferResponse begun =
                answer.flatMap(told -> told.as(TransferResponse.class)).orElse(null);
        if (begun == null) {
            return Optional.of("its export is refused: " + describe(answer));
        }
        Job export = awaitEnd(job -> job.id() == begun.transfer().id());
        if (export.state() != Job.State.DONE) {
            return Optional.of("its export has not succeeded: " + export.detail());
        }
        ImportExportSpec.Import spec =
                new ImportExportSpec.Import(
                        pathOf(
                                "%s/AWSDynamoDB/%s/data/"
                                        .formatted(target, begun.transfer().name())),
                        format,
                        ImportExportSpec.Compression.GZIP,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());
        return fill(
                        "the export of " + moment,
                        new ImportTableRequest(
                                TableCreation.spread(target, 1), Optional.of(target), spec),
                        target,
                        items -> {
                            site.simulation.happened(RareEvent.EXPORT_IMPORTED);
                            judge(moment, items, calledMillis);
                        })
                .filter(_ ->
                        export.progress().items() > 0
                                || moment.table()
                                        .writes()
                                        .difference(Map.of(), moment.millis(), moment.millis())
                                        .isPresent());
    }

    private static String describe(Optional<Api.Answer> answer) {
        return answer.map(Api.Answer::toString).orElse("no answer");
    }

    private static BucketPath pathOf(String prefix) {
        return new BucketPath("bucket", Optional.empty(), Optional.of(prefix));
    }

    /** A moment in the future of its call must have the writes before that call. */
    static void judge(Moment moment, Map<String, Item> items, long calledMillis) {
        judge(
                moment,
                moment.table()
                        .writes()
                        .differenceAt(
                                items, Math.min(moment.millis(), calledMillis), moment.millis()));
    }

    private static void judge(Object source, Optional<String> difference) {
        if (difference.isPresent()) {
            throw new BrokenPromise(
                    Property.CONTENTS, "in a copy of %s, %s".formatted(source, difference.get()));
        }
    }

    private Optional<String> fill(
            Object source, ApiRequest request, String target, Consumer<Map<String, Item>> judge) {
        Optional<Api.Answer> answer = api.attempt(request, JOB_MAX);
        // An attempt whose answer was lost may have created the table.
        if (answer.flatMap(Api.Answer::response).isEmpty() && api.statusOf(target).isEmpty()) {
            String refusal =
                    answer.flatMap(Api.Answer::error).map(ApiError::toString).orElse("no answer");
            site.note("refuses %s: %s".formatted(source, refusal));
            return Optional.of(describe(answer));
        }
        Job job =
                awaitEnd(each ->
                        target.equals(
                                switch (each.definition()) {
                                    case Job.Restoring restoring -> restoring.targetName();
                                    case Job.ImportingExporting transferring ->
                                            transferring.tableName();
                                }));
        site.note("%s from %s is %s %s".formatted(target, source, job.state(), job.detail()));
        api.until(
                "the end of " + target,
                () -> api.statusOf(target).orElse(TableStatus.ACTIVE) == TableStatus.ACTIVE);
        if (job.state() == Job.State.DONE) {
            judge.accept(api.scan(target));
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
