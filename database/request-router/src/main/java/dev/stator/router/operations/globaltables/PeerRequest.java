package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.SharedTables;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.globaltables.PeerAnswer;
import dev.stator.protocol.globaltables.PeerCall;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A call of another region. It runs in the account of the call's target.
 *
 * @param fromRegion the region whose key has signed the call
 */
public record PeerRequest(String fromRegion, PeerCall<?> call) implements ApiRequest {
    @Override
    public Operation operation() {
        return switch (call) {
            case PeerCall.DescribeReplica _, PeerCall.DescribeAccess _ ->
                    Operation.DESCRIBE_REPLICA;
            case PeerCall.Control _, PeerCall.Introduce _, PeerCall.ReportMissing _ ->
                    Operation.CONTROL_REPLICA;
            case PeerCall.ReadRemoved _ -> Operation.READ_ITEMS;
            case PeerCall.ApplyWrites _ -> Operation.APPLY_WRITES;
            case PeerCall.ListVersions _ -> Operation.LIST_VERSIONS;
        };
    }

    @Override
    public void start(OperationContext context) {
        if (!call.target().accountId().equals(context.accountId())) {
            throw new ApiException(new ApiError.AccessDenied("The table is of another account"));
        }
        switch (call) {
            case PeerCall.Control control -> ReplicaCalls.start(context, fromRegion, control);
            case PeerCall.DescribeAccess _ -> describeAccess(context);
            case PeerCall.Introduce introduce ->
                    find(
                            context,
                            table ->
                                    new TermAdmission(context, table, fromRegion, introduce)
                                            .start());
            case PeerCall.ReportMissing report -> MissingReplicas.note(context, fromRegion, report);
            case PeerCall.ReadRemoved read -> Reconciliation.serve(context, fromRegion, read);
            case PeerCall.ApplyWrites writes ->
                    find(context, table -> apply(context, table, writes));
            case PeerCall.ListVersions list ->
                    find(
                            context,
                            table ->
                                    ReplicaData.read(
                                            context,
                                            table,
                                            list.range(),
                                            page ->
                                                    context.answer(
                                                            new PeerResponse(
                                                                    new PeerAnswer.Versions(
                                                                            page.items().stream()
                                                                                    .map(
                                                                                            VersionedItem
                                                                                                    ::keyVersion)
                                                                                    .toList(),
                                                                            page.next())))));
        }
    }

    private void describeAccess(OperationContext context) {
        String name = ControlPlane.bindTable(context, call.target().tableName());
        ControlPlane.forward(
                context,
                new AdminRequest.DescribeAccess(context.accountId(), name, Optional.empty()),
                AdminResponse.Access.class,
                access -> {
                    boolean isShared =
                            access.table()
                                    .map(table -> table.settings().global())
                                    .flatMap(global -> global.replicaIn(fromRegion))
                                    .isPresent();
                    AdminResponse.Access told = isShared ? access : AdminResponse.Access.MISSING;
                    context.answer(
                            new PeerResponse(new PeerAnswer.Access(told.tags(), told.policy())));
                });
    }

    private void find(OperationContext context, Consumer<TableDescriptor> then) {
        PeerCall.Target target = call.target();
        ReplicaData.find(
                context,
                target.tableName(),
                global ->
                        global.own().id().equals(target.toReplicaId())
                                && global.peers().stream()
                                        .anyMatch(peer ->
                                                peer.region().equals(fromRegion)
                                                        && peer.id()
                                                                .equals(target.fromReplicaId())),
                then);
    }

    private void apply(
            OperationContext context, TableDescriptor table, PeerCall.ApplyWrites writes) {
        if (writes.term().isEmpty()
                && SharedTables.globalOf(table)
                                .replicaIn(fromRegion)
                                .orElseThrow()
                                .reachedGeneration()
                        > 0) {
            throw new ApiException(
                    new ApiError.ServiceUnavailable(
                            "The region %s knows %s at a later feature level, so the caller may be a copy of it"
                                    .formatted(context.region(), fromRegion)));
        }
        ReplicaData.write(
                context,
                table,
                PeerWrites.checked(writes, table.key(), context.arrivedAtMillis()),
                changed -> context.answer(new PeerResponse(new PeerAnswer.Applied(changed))));
    }
}
