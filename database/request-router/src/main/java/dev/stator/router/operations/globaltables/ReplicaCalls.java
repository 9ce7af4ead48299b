package dev.stator.router.operations.globaltables;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.ReplicaChanges;
import dev.stator.api.rules.ReplicaRules;
import dev.stator.api.rules.SharedTables;
import dev.stator.api.rules.TableQuota;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.tables.ReplicaUpdates;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves another region's calls about replicas and shared settings. If a table does not list the
 * caller's replica, the caller learns only that its name is taken.
 */
final class ReplicaCalls {
    private final OperationContext context;
    private final String fromRegion;
    private final RemoteCall.Target target;

    private ReplicaCalls(OperationContext context, String fromRegion, RemoteCall.Target target) {
        this.context = context;
        this.fromRegion = fromRegion;
        this.target = target;
    }

    static void start(OperationContext context, String fromRegion, RemoteCall.Control call) {
        String name = call.target().tableName();
        if (!ControlPlane.authorizeTable(context, name).equals(name)) {
            throw Refusal.invalid("A region names a table by its name");
        }
        ReplicaUpdates.checkConfigured(fromRegion, context);
        ReplicaCalls calls = new ReplicaCalls(context, fromRegion, call.target());
        switch (call) {
            case RemoteCall.DescribeReplica _ -> calls.find(calls::describe);
            case RemoteCall.CheckReplica check ->
                    calls.ifFree(check.source(), _ -> calls.checkQuota());
            case RemoteCall.CreateReplica create ->
                    calls.ifFree(
                            create.source(), replica -> calls.confirm(_ -> calls.create(replica)));
            case RemoteCall.ChangeTable change ->
                    calls.find(
                            table -> calls.confirmIntent(table, change, _ -> calls.decide(change)));
            case RemoteCall.DeleteReplica _, RemoteCall.DeleteReplicaOnce _ ->
                    calls.find(table -> calls.confirmIntent(table, call, calls::delete));
            case RemoteCall.Leave _ -> calls.find(calls::acceptLeave);
        }
    }

    private void lookUp(Consumer<TableDescriptor> found, Runnable absent) {
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(context.accountId(), target.tableName()),
                found,
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        absent.run();
                    } else {
                        context.fail(error);
                    }
                });
    }

    /**
     * Continues with the table if it lists the calling and the called replica. Otherwise it answers
     * with the reason.
     */
    private void find(Consumer<TableDescriptor> then) {
        lookUp(
                table -> {
                    List<String> former = table.settings().former().ids();
                    if (hasBothReplicas(table, context.region())) {
                        then.accept(table);
                    } else if (former.contains(target.fromReplicaId())) {
                        answer(new RemoteAnswer.Removed());
                    } else if (former.contains(target.toReplicaId())) {
                        answer(new RemoteAnswer.Left());
                    } else if (ReplicaChanges.idOf(table).equals(target.toReplicaId())) {
                        answer(new RemoteAnswer.Missing());
                    } else {
                        answerWithoutReplica();
                    }
                },
                this::answerWithoutReplica);
    }

    /** The table may have been deleted since the replica has ended. */
    private void answerWithoutReplica() {
        if (context.featureLevel() < FeatureLevel.FAILBACK || target.toReplicaId().isEmpty()) {
            answer(new RemoteAnswer.Missing());
            return;
        }
        ProgressStore.readHasHosted(
                context,
                target.toReplicaId(),
                hasHosted -> {
                    if (!hasHosted) {
                        answer(new RemoteAnswer.Missing());
                        return;
                    }
                    // The replica may have been created since the first look-up.
                    lookUp(
                            table ->
                                    answer(
                                            ReplicaChanges.idOf(table).equals(target.toReplicaId())
                                                    ? new RemoteAnswer.Missing()
                                                    : new RemoteAnswer.Left()),
                            () -> answer(new RemoteAnswer.Left()));
                });
    }

    /** Returns whether a region's descriptor has the caller's replica and the called one. */
    private boolean hasBothReplicas(TableDescriptor table, String region) {
        GlobalTable global = table.settings().global();
        return global != null
                && global.region().equals(region)
                && has(global, fromRegion, target.fromReplicaId())
                && has(global, context.region(), target.toReplicaId());
    }

    private static boolean has(GlobalTable global, String region, String id) {
        return global.replicaIn(region).filter(replica -> replica.id().equals(id)).isPresent();
    }

    /**
     * Calls the caller's region back, and continues with its descriptor. This stops a copy of that
     * region. Below the feature level of failback, the check is skipped.
     */
    private void confirm(Consumer<Optional<GlobalTable>> then) {
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            then.accept(Optional.empty());
            return;
        }
        CallerVerification.describe(
                context,
                fromRegion,
                target,
                description -> {
                    if (description instanceof RemoteAnswer.Replica caller) {
                        then.accept(Optional.of(globalOf(SharedTables.checked(caller.table()))));
                        return;
                    }
                    if (description instanceof RemoteAnswer.Missing) {
                        context.remoteRegions().noteDuplicate(fromRegion);
                    }
                    context.fail(
                            new ApiError.Validation(
                                    "The cluster that %s knows as %s has no such replica"
                                            .formatted(context.region(), fromRegion)));
                },
                context::fail);
    }

    /** Continues with the intent, which is missing if one of the regions stores none. */
    private void confirmIntent(
            TableDescriptor table,
            RemoteCall.Control call,
            Consumer<Optional<GlobalTable.Intent>> then) {
        confirm(caller -> {
            Optional<GlobalTable.Intent> intent = caller.map(GlobalTable::intent);
            if (caller.filter(it -> it.isRefusedBy(globalOf(table))).isPresent()) {
                context.fail(ReplicaRules.refused(fromRegion).error());
            } else if (intent.isPresent()
                    && (caller.orElseThrow().own().status().isLeaving()
                            || !intent.get().digest().equals(LinkCodec.digestOf(call)))) {
                context.fail(ReplicaRules.changing(table).error());
            } else {
                then.accept(intent);
            }
        });
    }

    private void delete(Optional<GlobalTable.Intent> intent) {
        change(
                intent.isEmpty()
                        ? new ReplicaChange.Delete()
                        : new ReplicaChange.DeleteFor(fromRegion, intent.get().number()));
    }

    private void acceptLeave(TableDescriptor table) {
        confirm(caller -> {
            if (caller.map(it -> it.own().status().isLeaving()).orElse(true)) {
                change(new ReplicaChange.Remove(target.fromReplicaId()));
            } else {
                context.fail(ReplicaRules.changing(table).error());
            }
        });
    }

    private void describe(TableDescriptor table) {
        GlobalTable global = globalOf(table);
        boolean lacksIntent =
                global.intent() == null && context.featureLevel() >= FeatureLevel.FAILBACK;
        TableDescriptor shared =
                SharedTables.of(
                        lacksIntent
                                ? table.withSettings(
                                        table.settings()
                                                .withGlobal(
                                                        global.withIntent(GlobalTable.Intent.NONE)))
                                : table);
        ProgressStore.read(
                context,
                target.toReplicaId(),
                progress -> answer(new RemoteAnswer.Replica(shared, progress)));
    }

    /** Continues with the replica that is to be created, unless it exists or is refused. */
    private void ifFree(TableDescriptor given, Consumer<TableDescriptor> then) {
        if (context.featureLevel() < FeatureLevel.GLOBAL_TABLES) {
            throw ApiException.validation(
                    "The Region "
                            + context.region()
                            + " cannot have replicas before its upgrade is finished");
        }
        TableDescriptor source = SharedTables.checked(given);
        boolean isTarget =
                source.accountId().equals(context.accountId())
                        && source.name().equals(target.tableName())
                        && hasBothReplicas(source, fromRegion);
        if (!isTarget) {
            throw Refusal.invalid("The source is not the table that the call names");
        }
        TableDescriptor replica =
                SharedTables.atLevel(
                        SharedTables.replicaOf(source, context.region(), context.arrivedAtMillis()),
                        context.featureLevel());
        if (!replica.isBeingFilled()) {
            throw Refusal.invalid("A new replica must be CREATING");
        }
        globalOf(replica)
                .remotes()
                .forEach(remote -> ReplicaUpdates.checkConfigured(remote.region(), context));
        lookUp(
                table -> {
                    if (!hasBothReplicas(table, context.region())) {
                        throw ReplicaRules.nameTaken(target.tableName());
                    }
                    describe(table);
                },
                () -> then.accept(replica));
    }

    private void checkQuota() {
        context.callAdmin(
                new AdminRequest.ListTables(
                        context.accountId(), Optional.empty(), TableQuota.TABLES_MAX - 1),
                response -> {
                    switch (response) {
                        case AdminResponse.TableNames listed when listed.more() ->
                                context.fail(TableQuota.EXCEEDED);
                        case AdminResponse.TableNames _ -> answer(new RemoteAnswer.Missing());
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private void create(TableDescriptor replica) {
        ControlPlane.call(context, new AdminRequest.CreateTable(replica), this::describe);
    }

    private void decide(RemoteCall.ChangeTable call) {
        if (call.decision() instanceof ReplicaChange.Create create) {
            ReplicaUpdates.checkConfigured(create.region(), context);
        }
        change(new ReplicaChange.Decide(call.generation(), fromRegion, call.decision()));
    }

    /** Describes the table again, since the answer to a change may show the values before it. */
    private void change(ReplicaChange change) {
        ControlPlane.call(
                context,
                new AdminRequest.ChangeReplicas(
                        context.accountId(), target.tableName(), target.toReplicaId(), change),
                changed -> {
                    if (change instanceof ReplicaChange.Decide) {
                        find(this::describe);
                    } else if (change instanceof ReplicaChange.Remove) {
                        answer(new RemoteAnswer.Removed());
                    } else {
                        describe(changed);
                    }
                });
    }

    private void answer(RemoteAnswer.Description description) {
        context.answer(new RemoteResponse(description));
    }
}
