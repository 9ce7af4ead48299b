package dev.stator.router.operations.admin;

import static dev.stator.router.operations.admin.CallMembers.bounded;
import static dev.stator.router.operations.admin.CallMembers.require;

import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.JobCall.EntryState;
import dev.stator.model.admin.JobCall.PlanEntry;
import dev.stator.model.admin.JobCall.PlanPage;
import dev.stator.model.admin.JobCall.PlanProgress;
import dev.stator.model.admin.JobCall.PlanSummary;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Asks for the plan of an old archive, and may begin some of its entries. */
final class ClusterRestoreOperation {
    private static final int TEXT_LENGTH_MAX = 1_024;

    /** The year 9999 ends here. */
    private static final long MILLIS_MAX = 253_402_300_799_999L;

    private ClusterRestoreOperation() {}

    static void start(JobCall.RestoreCluster call, OperationContext context) {
        JobCall.RestoreSource source = call.source();
        Optional<Long> atMillis = source.restoreDateTime().map(JobCall::millis);
        require(!source.from().isBlank(), "From must be a directory or s3://BUCKET/PREFIX");
        require(
                call.first() >= 0
                        && atMillis.stream()
                                .allMatch(millis -> millis >= 0 && millis <= MILLIS_MAX),
                "First or RestoreDateTime is out of range");
        ClusterRestore.Query query =
                new ClusterRestore.Query(
                        call.run(),
                        bounded("From", source.from(), TEXT_LENGTH_MAX),
                        source.cluster().map(name -> bounded("Cluster", name, TEXT_LENGTH_MAX)),
                        source.epoch().map(ClusterRestoreOperation::epoch),
                        atMillis,
                        names("Tables", source.tables()),
                        source.checkObjects());
        ControlPlane.forward(
                context,
                new AdminRequest.RestoreCluster(query, call.first(), names("Begin", call.begin())),
                AdminResponse.ClusterPlan.class,
                reported -> context.answer(new OperatorResponse<>(call, of(reported.answer()))));
    }

    private static long epoch(String text) {
        require(text.matches("[0-9a-f]{16}"), "Epoch must have 16 hexadecimal digits");
        return HexFormat.fromHexDigitsToLong(text);
    }

    private static List<String> names(String member, List<String> names) {
        require(
                names.size() <= ClusterRestore.NAMES_MAX,
                member + " must be a list of at most " + ClusterRestore.NAMES_MAX + " names");
        return names.stream().map(name -> bounded(member, name, TEXT_LENGTH_MAX)).toList();
    }

    private static PlanProgress of(ClusterRestore.Answer answer) {
        return switch (answer) {
            case ClusterRestore.Reading(String progress) ->
                    new PlanProgress(Optional.of(progress), Optional.empty());
            case ClusterRestore.Page(var summary, int total, var entries) ->
                    new PlanProgress(
                            Optional.empty(),
                            Optional.of(
                                    new PlanPage(
                                            summary(summary),
                                            total,
                                            entries.stream()
                                                    .map(ClusterRestoreOperation::entry)
                                                    .toList())));
        };
    }

    private static PlanSummary summary(ClusterRestore.Summary summary) {
        return new PlanSummary(
                summary.old().location(),
                summary.old().cluster(),
                HexFormat.of().toHexDigits(summary.old().epoch()),
                Instant.ofEpochMilli(summary.atMillis()),
                Instant.ofEpochMilli(summary.writtenMillis()),
                summary.damage(),
                summary.notes());
    }

    private static PlanEntry entry(ClusterRestore.Entry entry) {
        EntryState state =
                switch (entry.state()) {
                    case READY -> EntryState.READY;
                    case LEFT_OUT -> EntryState.LEFT_OUT;
                    case LOST -> EntryState.LOST;
                    case TAKEN -> EntryState.TAKEN;
                    case RUNNING -> EntryState.RUNNING;
                    case FAILED -> EntryState.FAILED;
                    case DONE -> EntryState.DONE;
                };
        return new PlanEntry(
                entry.key(),
                entry.accountId(),
                entry.tableName(),
                entry.backupName(),
                CallMembers.time(entry.latestMillis()),
                state,
                entry.detail());
    }
}
