package dev.stator.router.operations.tables;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.ChangeAdmission;
import dev.stator.api.rules.ReplicaChanges;
import dev.stator.api.rules.ReplicaDecisions;
import dev.stator.api.rules.ReplicaRules;
import dev.stator.api.rules.SharedTables;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.GlobalTable.Replica;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.protocol.tables.TableChange;
import dev.stator.protocol.tables.TableContents;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a client's change of a global table, in three steps.
 *
 * <ol>
 *   <li>It fetches the descriptors of all remote replicas. If one is unreachable, the change is
 *       refused; only a change of capacity is then applied locally instead.
 *   <li>It sends the change to the replica that decides on it.
 *   <li>It applies the result locally, so that the answer shows it.
 * </ol>
 */
public final class GlobalChanges {
    /** A change of capacity waits so long for the other regions. */
    private static final long FALLBACK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final OperationContext context;
    private final TableDescriptor table;
    private final BiConsumer<TableDescriptor, TableContents> answer;

    /** The remote replicas' answers, by region. */
    private final Map<String, RemoteAnswer.Description> descriptions = new TreeMap<>();

    /**
     * The change to apply locally if a region is unreachable; null if the change needs all regions.
     */
    private @Nullable ReplicaChange localFallback;

    private boolean hasFallenBack;

    private GlobalChanges(
            OperationContext context,
            TableDescriptor table,
            BiConsumer<TableDescriptor, TableContents> answer) {
        this.context = context;
        this.table = table;
        this.answer = answer;
    }

    /** Changes a table, which may be regional or global. */
    static void update(
            OperationContext context,
            String name,
            TableChange change,
            BiConsumer<TableDescriptor, TableContents> answer) {
        call(
                context,
                new AdminRequest.UpdateTable(context.accountId(), name, change),
                answer,
                global -> {
                    if (context.operation() == Operation.UPDATE_TIME_TO_LIVE) {
                        // For this setting alone, DynamoDB requires the permission in every region.
                        for (Replica remote : globalOf(global.table).remotes()) {
                            ControlPlane.authorizeReplica(
                                    context,
                                    context.operation().action(),
                                    new IamResource.Replica(remote.region(), name, false));
                        }
                    }
                    Runnable admission =
                            () ->
                                    ChangeAdmission.check(
                                            global.table.withStatus(global.table.effectiveStatus()),
                                            change);
                    global.changeSetting(new ReplicaChange.Setting(change), admission);
                });
    }

    /** Deletes a table, which may be regional or global. */
    static void delete(
            OperationContext context,
            String name,
            BiConsumer<TableDescriptor, TableContents> answer) {
        call(
                context,
                new AdminRequest.DeleteTable(context.accountId(), name),
                answer,
                global -> global.describeRemotes(() -> global.change(new ReplicaChange.Delete())));
    }

    private static void call(
            OperationContext context,
            AdminRequest request,
            BiConsumer<TableDescriptor, TableContents> answer,
            Consumer<GlobalChanges> ifGlobal) {
        context.callAdmin(
                request,
                response -> {
                    if (response instanceof AdminResponse.IsGlobal(TableDescriptor table)) {
                        ifGlobal.accept(new GlobalChanges(context, table, answer));
                    } else {
                        ControlPlane.expectTable(context, response, answer, context::fail);
                    }
                });
    }

    static void updateReplicas(
            OperationContext context,
            String name,
            List<ReplicaUpdate> updates,
            BiConsumer<TableDescriptor, TableContents> answer) {
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                table -> new GlobalChanges(context, table, answer).updateReplicas(updates));
    }

    private void updateReplicas(List<ReplicaUpdate> updates) {
        ReplicaUpdate first = updates.getFirst();
        if (table.isRestoring()
                || (table.isBeingFilled() && first.kind() != ReplicaUpdate.Kind.DELETE)) {
            throw new ApiException(
                    new ApiError.ResourceNotFound(Messages.tableNotFound(table.name())));
        }
        ReplicaUpdates.checkRegions(updates, table.settings(), context);
        if (context.featureLevel() < FeatureLevel.GLOBAL_TABLES) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.GLOBAL_TABLES));
        }
        switch (first.kind()) {
            case CREATE ->
                    new GlobalChanges(
                                    context,
                                    table,
                                    (created, contents) ->
                                            answer.accept(
                                                    without(first.region(), created), contents))
                            .create(new ReplicaChange.Create(first.region(), first.overrides()));
            case UPDATE -> {
                SequencedMap<String, ReplicaOverrides> byRegion = new TreeMap<>();
                updates.forEach(each ->
                        byRegion.merge(each.region(), each.overrides(), ReplicaOverrides::plus));
                changeSetting(new ReplicaChange.Update(byRegion), () -> {});
            }
            case DELETE ->
                    describeRemotes(() ->
                            deleteIn(globalOf(table).replicaIn(first.region()).orElseThrow()));
            case DISASSOCIATE -> describeRemotes(() -> change(new ReplicaChange.Disassociate()));
        }
    }

    /** DynamoDB's answer to a Create does not list the new replica yet. */
    private static TableDescriptor without(String region, TableDescriptor table) {
        GlobalTable global = globalOf(table);
        List<Replica> others =
                global.replicas().stream().filter(each -> !each.region().equals(region)).toList();
        return ReplicaChanges.with(table, global.withReplicas(others))
                .withStatus(TableStatus.UPDATING);
    }

    /** Returns the target of a call from the table's region to a remote replica. */
    public static RemoteCall.Target target(TableDescriptor table, Replica remote) {
        return new RemoteCall.Target(
                table.accountId(), table.name(), ReplicaChanges.idOf(table), remote.id());
    }

    /**
     * Changes a shared setting. The local fallback requires that every remote replica can adopt the
     * capacity later: it must be new, or known to be at the feature level of failback.
     *
     * @param admission throws if the state of the replicas does not admit the change
     */
    private void changeSetting(ReplicaChange.Decision decision, Runnable admission) {
        if (context.featureLevel() < FeatureLevel.FAILBACK
                || !ReplicaDecisions.changesOnlyCapacity(decision)
                || !globalOf(table).remotes().stream()
                        .allMatch(remote ->
                                remote.reachedGeneration() > 0
                                        || remote.status() == GlobalTable.Status.CREATING)) {
            admission.run();
        } else {
            localFallback = new ReplicaChange.ChangeAlone(decision);
            context.after(
                    FALLBACK_AFTER_NANOS,
                    () -> {
                        if (descriptions.size() < globalOf(table).remotes().size()) {
                            fallBack();
                        }
                    });
        }
        describeRemotes(() -> {
            admission.run();
            decide(decision);
        });
    }

    private void fallBack() {
        if (!hasFallenBack) {
            hasFallenBack = true;
            change(Objects.requireNonNull(localFallback));
        }
    }

    private void failOrFallBack(ApiError cause, ApiError error) {
        if (localFallback != null && cause instanceof ApiError.ServiceUnavailable) {
            fallBack();
        } else if (!hasFallenBack) {
            context.fail(error);
        }
    }

    private void describeRemotes(Runnable then) {
        List<Replica> remotes =
                table.settings().global() == null ? List.of() : globalOf(table).remotes();
        FanOut.run(
                remotes.size(),
                (index, done) -> {
                    Replica remote = remotes.get(index);
                    context.remoteRegions()
                            .call(
                                    remote.region(),
                                    new RemoteCall.DescribeReplica(target(table, remote)),
                                    description -> {
                                        descriptions.put(remote.region(), description);
                                        if (!hasFallenBack) {
                                            done.run();
                                        }
                                    },
                                    error ->
                                            failOrFallBack(
                                                    error,
                                                    ReplicaRules.unreachable(remote.region(), error)
                                                            .error()));
                },
                then);
    }

    private void create(ReplicaChange.Create create) {
        TableDescriptor preview =
                ReplicaDecisions.added(table, context.region(), create, context.arrivedAtMillis());
        describeRemotes(() ->
                check(
                        preview,
                        globalOf(preview).replicas().getLast(),
                        () -> decide(create),
                        context::fail));
    }

    /** Asks whether a region would create the replica. */
    private void check(
            TableDescriptor source,
            Replica replica,
            Runnable accepted,
            Consumer<ApiError> refused) {
        context.remoteRegions()
                .call(
                        replica.region(),
                        new RemoteCall.CheckReplica(
                                target(source, replica), SharedTables.of(source)),
                        _ -> accepted.run(),
                        error -> {
                            if (error instanceof ApiError.Validation
                                    || error instanceof ApiError.LimitExceeded) {
                                refused.accept(error);
                            } else {
                                context.fail(
                                        ReplicaRules.unreachable(replica.region(), error).error());
                            }
                        });
    }

    private void decide(ReplicaChange.Decision decision) {
        GlobalTable global = table.settings().global();
        if (global == null) {
            change(new ReplicaChange.Decide(0, context.region(), decision));
            return;
        }
        // A first replica that is behind, as after a restore, refuses this generation.
        long generation = global.generation();
        for (Replica remote : global.remotes()) {
            generation = Math.max(generation, generationOf(remote));
        }
        checkRounds(global);
        if (global.decides()) {
            change(new ReplicaChange.Decide(generation, global.region(), decision));
            return;
        }
        Replica first = global.replicas().getFirst();
        ask(
                first,
                new RemoteCall.ChangeTable(target(table, first), generation, decision),
                decided -> recordLocally(new ReplicaChange.Follow(decided)));
    }

    /**
     * Refuses the change if a region was restored from old copies. That region would seed a new
     * replica with deleted items.
     */
    private void checkRounds(GlobalTable global) {
        SortedMap<Long, String> regions = new TreeMap<>(Map.of(global.round(), global.region()));
        descriptions.forEach((region, description) -> {
            if (description instanceof RemoteAnswer.Replica replica) {
                regions.put(globalOf(replica.table()).round(), region);
            }
        });
        if (regions.lastKey() - regions.firstKey() > 1) {
            throw ApiException.validation(
                    "The global table cannot be changed while its replica in "
                            + regions.get(regions.firstKey())
                            + " is from old copies. Disassociate that replica to keep the items that only it has, or delete it");
        }
    }

    private long generationOf(Replica remote) {
        RemoteAnswer.Description description = descriptions.get(remote.region());
        if (description instanceof RemoteAnswer.Replica replica) {
            return globalOf(SharedTables.checked(replica.table())).generation();
        }
        if (description instanceof RemoteAnswer.Missing
                && remote.status() == GlobalTable.Status.CREATING) {
            return 0;
        }
        throw description instanceof RemoteAnswer.Missing
                ? ApiException.validation(
                        "The global table cannot be changed while its replica in "
                                + remote.region()
                                + " is missing. Delete that replica with ReplicaUpdates")
                : ReplicaRules.changing(table);
    }

    /**
     * A replica that is missing, or that its region refuses to create, is only taken off the list.
     * A new replica may do that only if no other is left to seed it.
     */
    private void deleteIn(Replica replica) {
        ReplicaChange removal = new ReplicaChange.Remove(replica.id());
        RemoteAnswer.Description description = descriptions.get(replica.region());
        if (description instanceof RemoteAnswer.Replica described) {
            ReplicaDecisions.checkNotUpdating(table);
            GlobalTable theirs = globalOf(SharedTables.checked(described.table()));
            if (globalOf(table).isRefusedBy(theirs)) {
                throw ReplicaRules.refused(context.region());
            }
            RemoteCall.Target target = target(table, replica);
            ask(
                    replica,
                    theirs.intent() == null
                            ? new RemoteCall.DeleteReplica(target)
                            : new RemoteCall.DeleteReplicaOnce(target, context.arrivedAtMillis()),
                    _ ->
                            recordLocally(
                                    new ReplicaChange.SetStatus(
                                            replica.id(), GlobalTable.Status.DELETING)));
        } else if (!(description instanceof RemoteAnswer.Missing)
                || (table.isBeingFilled()
                        && descriptions.values().stream()
                                .anyMatch(RemoteAnswer.Replica.class::isInstance))) {
            throw ReplicaRules.changing(table);
        } else if (replica.status() == GlobalTable.Status.CREATING) {
            check(
                    table,
                    replica,
                    () -> context.fail(ReplicaRules.changing(table).error()),
                    _ -> change(removal));
        } else {
            change(removal);
        }
    }

    /**
     * Asks a remote replica for a change, and continues with its table. After a failure the outcome
     * is unknown.
     */
    private void ask(Replica remote, RemoteCall.Control call, Consumer<TableDescriptor> then) {
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            send(remote, call, then);
            return;
        }
        long highest = 0;
        for (RemoteAnswer.Description description : descriptions.values()) {
            if (description instanceof RemoteAnswer.Replica replica) {
                highest =
                        Math.max(
                                highest,
                                ReplicaChanges.intentNumberOf(
                                        globalOf(SharedTables.checked(replica.table()))));
            }
        }
        ControlPlane.call(
                context,
                request(new ReplicaChange.StoreIntent(highest + 1, LinkCodec.digestOf(call))),
                _ -> send(remote, call, then));
    }

    private void send(Replica remote, RemoteCall.Control call, Consumer<TableDescriptor> then) {
        context.remoteRegions()
                .call(
                        remote.region(),
                        call,
                        description -> {
                            if (!(description instanceof RemoteAnswer.Replica replica)) {
                                throw ReplicaRules.changing(table);
                            }
                            then.accept(replica.table());
                        },
                        error -> failOrFallBack(error, error));
    }

    private void change(ReplicaChange change) {
        ControlPlane.describe(context, request(change), answer);
    }

    /**
     * Records a change that another region has applied. The request succeeds even if this fails,
     * since the change is recorded later.
     */
    private void recordLocally(ReplicaChange change) {
        ControlPlane.ask(
                context, request(change), answer, _ -> answer.accept(table, TableContents.NONE));
    }

    private AdminRequest request(ReplicaChange change) {
        return new AdminRequest.ChangeReplicas(
                table.accountId(), table.name(), ReplicaChanges.idOf(table), change);
    }
}
