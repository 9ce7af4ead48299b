package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.SharedTables;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A call from another region. It runs in the account of the call's target.
 *
 * @param fromRegion the region whose key has signed the call
 */
public record RemoteRequest(String fromRegion, RemoteCall<?> call) implements ApiRequest {
    @Override
    public Operation operation() {
        return switch (call) {
            case RemoteCall.DescribeReplica _, RemoteCall.DescribeAccess _ ->
                    Operation.DESCRIBE_REPLICA;
            case RemoteCall.Control _, RemoteCall.Introduce _, RemoteCall.ReportMissing _ ->
                    Operation.CONTROL_REPLICA;
            case RemoteCall.ReadRemoved _ -> Operation.READ_ITEMS;
            case RemoteCall.ApplyWrites _ -> Operation.APPLY_WRITES;
            case RemoteCall.ListVersions _ -> Operation.LIST_VERSIONS;
        };
    }

    @Override
    public void start(OperationContext context) {
        if (!call.target().accountId().equals(context.accountId())) {
            throw new ApiException(new ApiError.AccessDenied("The table is of another account"));
        }
        switch (call) {
            case RemoteCall.Control control -> ReplicaCalls.start(context, fromRegion, control);
            case RemoteCall.DescribeAccess _ -> describeAccess(context);
            case RemoteCall.Introduce introduce ->
                    find(
                            context,
                            table ->
                                    new TermAdmission(context, table, fromRegion, introduce)
                                            .start());
            case RemoteCall.ReportMissing report ->
                    MissingReplicas.record(context, fromRegion, report);
            case RemoteCall.ReadRemoved read -> Reconciliation.serve(context, fromRegion, read);
            case RemoteCall.ApplyWrites writes ->
                    find(context, table -> apply(context, table, writes));
            case RemoteCall.ListVersions list ->
                    find(
                            context,
                            table ->
                                    ReplicaData.read(
                                            context,
                                            table,
                                            list.range(),
                                            page ->
                                                    context.answer(
                                                            new RemoteResponse(
                                                                    new RemoteAnswer.Versions(
                                                                            page.items().stream()
                                                                                    .map(
                                                                                            VersionedItem
                                                                                                    ::keyVersion)
                                                                                    .toList(),
                                                                            page.next())))));
        }
    }

    private void describeAccess(OperationContext context) {
        String name = ControlPlane.authorizeTable(context, call.target().tableName());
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
                    AdminResponse.Access visible = isShared ? access : AdminResponse.Access.MISSING;
                    context.answer(
                            new RemoteResponse(
                                    new RemoteAnswer.Access(visible.tags(), visible.policy())));
                });
    }

    private void find(OperationContext context, Consumer<TableDescriptor> then) {
        RemoteCall.Target target = call.target();
        ReplicaData.find(
                context,
                target.tableName(),
                global ->
                        global.own().id().equals(target.toReplicaId())
                                && global.remotes().stream()
                                        .anyMatch(remote ->
                                                remote.region().equals(fromRegion)
                                                        && remote.id()
                                                                .equals(target.fromReplicaId())),
                then);
    }

    private void apply(
            OperationContext context, TableDescriptor table, RemoteCall.ApplyWrites writes) {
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
                RemoteWrites.checked(writes, table.key(), context.arrivedAtMillis()),
                changed -> context.answer(new RemoteResponse(new RemoteAnswer.Applied(changed))));
    }
}
