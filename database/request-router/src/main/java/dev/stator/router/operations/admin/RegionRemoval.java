package dev.stator.router.operations.admin;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.model.admin.RegionCall.AcceptRemoval;
import dev.stator.model.admin.RegionCall.AcceptedRemoval;
import dev.stator.model.admin.RegionCall.RegionReplica;
import dev.stator.model.admin.RegionCall.RegionReplicas;
import dev.stator.model.admin.RegionCall.RemoveRegion;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.globaltables.ProgressStore;
import java.util.List;
import java.util.Optional;

/** Removes a lost region. A page has one table at most, so that no error hides a removal. */
final class RegionRemoval {
    private static final int NAME_LENGTH_MAX = 255;

    private RegionRemoval() {}

    static void start(RemoveRegion call, OperationContext context) {
        CallMembers.bounded("Region", call.region(), NAME_LENGTH_MAX);
        long after = CallMembers.after(call.startAfter());
        CallMembers.require(after >= 0, "StartAfter must be the LastTable of an answer");
        find(call, after, context);
    }

    static void accept(AcceptRemoval call, OperationContext context) {
        String account = CallMembers.bounded("Account", call.account(), NAME_LENGTH_MAX);
        String name = CallMembers.bounded("Table", call.table(), NAME_LENGTH_MAX);
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.FAILBACK));
        }
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(account, name),
                table -> {
                    CallMembers.require(
                            table.settings().global() == null,
                            "The table " + name + " is a global table");
                    ControlPlane.call(
                            context,
                            new AdminRequest.ChangeReplicas(
                                    account,
                                    name,
                                    "",
                                    new ReplicaChange.AcceptRemoval(call.incomplete())),
                            _ ->
                                    context.answer(
                                            new OperatorResponse<>(
                                                    call, new AcceptedRemoval(account, name))));
                });
    }

    private static void find(RemoveRegion call, long after, OperationContext context) {
        ControlPlane.forward(
                context,
                new AdminRequest.ListGlobalTables(after),
                AdminResponse.GlobalTables.class,
                page -> {
                    for (GlobalTableState state : page.tables()) {
                        Optional<GlobalTable.Replica> lost =
                                Optional.ofNullable(state.table().settings().global())
                                        .flatMap(global -> global.replicaIn(call.region()));
                        if (lost.isPresent()) {
                            remove(call, state.table(), lost.get().id(), context);
                            return;
                        }
                    }
                    if (page.more()) {
                        find(call, page.tables().getLast().table().id().value(), context);
                        return;
                    }
                    List<String> remotes = context.remoteRegions().regionsOf(SystemAccount.ID);
                    CallMembers.require(
                            call.startAfter().isPresent() || remotes.contains(call.region()),
                            "No global table has a replica in %s, and it is not one of the other regions: %s"
                                    .formatted(call.region(), remotes));
                    answer(call, List.of(), Optional.empty(), context);
                });
    }

    private static void remove(
            RemoveRegion call, TableDescriptor table, String lostId, OperationContext context) {
        String ownId = globalOf(table).own().id();
        CallMembers.require(
                !ownId.equals(lostId),
                call.region()
                        + " is this cluster's own region: send the command to a region that remains");
        ProgressStore.readState(
                context,
                ownId,
                state -> {
                    long arrivedMillis =
                            state.map(it -> it.remoteProgress().get(lostId))
                                    .flatMap(progress -> progress.toRemote(ownId))
                                    .map(sent -> sent.arrivedUpToMillis())
                                    .orElse(0L);
                    List<RegionReplica> replicas =
                            List.of(
                                    new RegionReplica(
                                            table.accountId(),
                                            table.name(),
                                            CallMembers.time(arrivedMillis),
                                            table.isNewReplica()
                                                    && globalOf(table).remotes().size() == 1));
                    if (!call.confirmed()) {
                        answer(call, replicas, Optional.of(table), context);
                        return;
                    }
                    long roundBeganMillis =
                            state.map(ReplicaState::status)
                                    .filter(status -> status.round() == globalOf(table).round())
                                    .map(status -> status.roundBegan().toEpochMilli())
                                    .orElse(context.arrivedAtMillis());
                    ReplicaChange removal =
                            context.featureLevel() < FeatureLevel.FAILBACK
                                    ? new ReplicaChange.Remove(lostId)
                                    : new ReplicaChange.RemoveLost(
                                            lostId, roundBeganMillis, arrivedMillis);
                    ControlPlane.call(
                            context,
                            new AdminRequest.ChangeReplicas(
                                    table.accountId(), table.name(), ownId, removal),
                            _ -> answer(call, replicas, Optional.of(table), context));
                });
    }

    private static void answer(
            RemoveRegion call,
            List<RegionReplica> replicas,
            Optional<TableDescriptor> last,
            OperationContext context) {
        context.answer(
                new OperatorResponse<>(
                        call,
                        new RegionReplicas(
                                replicas, last.map(table -> Long.toString(table.id().value())))));
    }
}
