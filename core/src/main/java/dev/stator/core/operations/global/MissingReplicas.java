package dev.stator.core.operations.global;

import static dev.stator.core.consumer.ConsumerTable.value;

import dev.stator.core.consumer.ConsumerTable;
import dev.stator.core.consumer.ConsumerTable.ItemKey;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.Refusal;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.PeerAnswer;
import dev.stator.core.wire.PeerCall;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.LostReplica;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The replicas that this region has lost, as by a restore to a time before their creation. Only the
 * other regions know of them. The {@link ConsumerTable} has the last report of each region.
 */
public final class MissingReplicas {
    private static final String PARTITION = "missing";
    private static final long VALID_MILLIS_MAX = 300_000;

    private MissingReplicas() {}

    static void note(OperationContext context, String fromRegion, PeerCall.ReportMissing report) {
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.FAILBACK));
        }
        String name = ControlPlane.bindTable(context, report.target().tableName());
        CallBack.describe(
                context,
                fromRegion,
                report.target(),
                description -> {
                    GlobalTable global =
                            description instanceof PeerAnswer.Replica caller
                                    ? caller.table().settings().global()
                                    : null;
                    if (global == null
                            || global.replicaWith(report.target().toReplicaId())
                                    .filter(it -> it.status() == GlobalTable.Status.ACTIVE)
                                    .isEmpty()) {
                        context.fail(
                                Refusal.invalid("The calling region does not list that replica")
                                        .error());
                        return;
                    }
                    long untilMillis =
                            context.arrivedAtMillis()
                                    + Math.clamp(report.validMillis(), 0, VALID_MILLIS_MAX);
                    store(
                            context,
                            new ConsumerTable.Write(
                                    new ItemKey(PARTITION, fromRegion),
                                    "SET #account = :account, #table = :table, #until = :until",
                                    "",
                                    Map.of(
                                            ":account",
                                            value(context.accountId()),
                                            ":table",
                                            value(name),
                                            ":until",
                                            value(untilMillis))));
                },
                context::fail);
    }

    /** A region that has come back empty has no table for it yet. The report comes again. */
    private static void store(OperationContext context, ConsumerTable.Write write) {
        ConsumerTable table = ProgressStore.table(context);
        table.write(
                write,
                () -> context.answer(new PeerResponse(new PeerAnswer.Missing())),
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        table.create(() -> context.fail(error), context::fail);
                    } else {
                        context.fail(error);
                    }
                });
    }

    /** Reads the reports that still count. An error fails the request. */
    public static void read(OperationContext context, Consumer<List<LostReplica>> then) {
        ProgressStore.table(context)
                .query(
                        new ItemKey(PARTITION, ""),
                        Optional.empty(),
                        page ->
                                then.accept(
                                        page.items().stream()
                                                .filter(item ->
                                                        counts(item, context.arrivedAtMillis()))
                                                .map(item ->
                                                        new LostReplica(
                                                                ConsumerTable.text(item, "account"),
                                                                ConsumerTable.text(item, "table"),
                                                                ItemKey.of(item).sort()))
                                                .toList()),
                        error -> {
                            if (error instanceof ApiError.ResourceNotFound) {
                                then.accept(List.of());
                            } else {
                                context.fail(error);
                            }
                        });
    }

    /** A report that a wrong clock has dated far ahead counts for nothing. */
    private static boolean counts(Item item, long nowMillis) {
        long leftMillis = ConsumerTable.number(item, "until") - nowMillis;
        return leftMillis > 0 && leftMillis <= VALID_MILLIS_MAX;
    }
}
