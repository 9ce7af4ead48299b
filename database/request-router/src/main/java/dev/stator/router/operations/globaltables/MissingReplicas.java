package dev.stator.router.operations.globaltables;

import static dev.stator.router.consumertable.ConsumerTable.text;
import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.api.rules.Refusal;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.LostReplica;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The replicas that this region has lost, as by a restore to a time before their creation. Only the
 * other regions know of them. The {@link ConsumerTable} keeps each report until the reporting
 * region no longer lists the replica.
 */
public final class MissingReplicas {
    private static final String PARTITION = "missing";
    private static final int LISTED_MAX = 10;

    private MissingReplicas() {}

    static void record(
            OperationContext context, String fromRegion, RemoteCall.ReportMissing report) {
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.FAILBACK));
        }
        RemoteCall.Target target = report.target();
        String name = ControlPlane.authorizeTable(context, target.tableName());
        ConsumerTable.RowWrite write =
                new ConsumerTable.RowWrite(
                        new ItemKey(PARTITION, target.toReplicaId()),
                        "SET #account = :account, #table = :table, #region = :region, #peer = :peer",
                        "",
                        Map.of(
                                ":account",
                                value(context.accountId()),
                                ":table",
                                value(name),
                                ":region",
                                value(fromRegion),
                                ":peer",
                                value(target.fromReplicaId())));
        CallerVerification.describe(
                context,
                fromRegion,
                target,
                description -> {
                    if (lists(description, target)) {
                        store(context, write);
                    } else {
                        context.fail(
                                Refusal.invalid("The calling region does not list that replica")
                                        .error());
                    }
                },
                context::fail);
    }

    private static boolean lists(RemoteAnswer.Description description, RemoteCall.Target target) {
        GlobalTable global =
                description instanceof RemoteAnswer.Replica caller
                        ? caller.table().settings().global()
                        : null;
        return global != null
                && global.replicaWith(target.toReplicaId())
                        .filter(it -> it.status() == GlobalTable.Status.ACTIVE)
                        .isPresent();
    }

    /**
     * Stores a report. A region that has restarted empty lacks the table, so it creates that and
     * fails the call. The sender retries.
     */
    private static void store(OperationContext context, ConsumerTable.RowWrite write) {
        ConsumerTable table = ProgressStore.table(context);
        table.write(
                write,
                () -> context.answer(new RemoteResponse(new RemoteAnswer.Missing())),
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        table.create(() -> context.fail(error), context::fail);
                    } else {
                        context.fail(error);
                    }
                });
    }

    /** Reads the first reports, and drops those that have ended. An error fails the request. */
    public static void read(OperationContext context, Consumer<List<LostReplica>> then) {
        ProgressStore.table(context)
                .query(
                        new ItemKey(PARTITION, ""),
                        Optional.empty(),
                        page -> {
                            List<Item> reports = page.items().stream().limit(LISTED_MAX).toList();
                            List<LostReplica> lost = new ArrayList<>();
                            FanOut.run(
                                    reports.size(),
                                    (index, done) ->
                                            check(context, reports.get(index), lost::add, done),
                                    () -> {
                                        if (lost.isEmpty() && page.items().size() > LISTED_MAX) {
                                            read(context, then);
                                        } else {
                                            then.accept(lost);
                                        }
                                    });
                        },
                        error -> {
                            if (error instanceof ApiError.ResourceNotFound) {
                                then.accept(List.of());
                            } else {
                                context.fail(error);
                            }
                        });
    }

    /**
     * Drops a report that no longer applies. While its region is unreachable it stays, unless a new
     * replica has replaced the lost one.
     */
    private static void check(
            OperationContext context, Item report, Consumer<LostReplica> found, Runnable done) {
        LostReplica lost =
                new LostReplica(
                        text(report, "account"), text(report, "table"), text(report, "region"));
        ItemKey key = ItemKey.of(report);
        RemoteCall.Target target =
                new RemoteCall.Target(
                        lost.account(), lost.table(), text(report, "peer"), key.sort());
        Runnable stays =
                () -> {
                    found.accept(lost);
                    done.run();
                };
        Runnable ends =
                () ->
                        ProgressStore.table(context)
                                .write(
                                        ConsumerTable.RowWrite.delete(key, "", Map.of()),
                                        done,
                                        context::fail);
        if (context.remoteRegions().regionsOf(lost.account()).contains(lost.region())) {
            CallerVerification.describe(
                    context,
                    lost.region(),
                    target,
                    description -> (lists(description, target) ? stays : ends).run(),
                    _ ->
                            ControlPlane.call(
                                    context,
                                    new AdminRequest.DescribeTable(lost.account(), lost.table()),
                                    table ->
                                            (table.settings().former().ids().contains(key.sort())
                                                            ? ends
                                                            : stays)
                                                    .run(),
                                    _ -> stays.run()));
        } else {
            ends.run();
        }
    }
}
