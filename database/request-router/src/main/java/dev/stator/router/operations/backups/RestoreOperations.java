package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.rules.RestoredTables;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.RestoreTableResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;

/**
 * Begins restores (API reference, RestoreTableToPointInTime). The router checks the overrides
 * against the source; auto-admin checks the point in time and the target's name.
 */
public final class RestoreOperations {
    private RestoreOperations() {}

    /**
     * Authorizes filling the target. The restore action needs no Allow there, because the developer
     * guide's policies allow it on the source alone.
     */
    static void authorizeTarget(String tableName, OperationContext context) {
        for (IamAction action : IamAction.TO_FILL_TABLE) {
            context.authorize(action, TableReference.named(tableName));
        }
        context.authorize(
                context.operation().action().unlessDenied(), TableReference.named(tableName));
        ControlPlane.checkNewTableName(context, tableName);
    }

    public static void restore(RestoreTableToPointInTimeRequest request, OperationContext context) {
        TableReference table = TableReference.parse(request.source());
        context.authorize(table);
        authorizeTarget(request.targetTableName(), context);
        table.checkRestore(context, request.overrides());
        String name = table.name();
        // DynamoDB does not echo an ARN in this message.
        String notFound =
                request.source().equals(name) ? "Table not found: " + name : "Table not found";
        ContinuousBackups.withTable(
                name,
                notFound,
                context,
                source -> {
                    if (source.settings().recovery() == null) {
                        refuse(source, context);
                        return;
                    }
                    TableDescriptor target =
                            RestoredTables.of(
                                    source,
                                    request.targetTableName(),
                                    request.overrides(),
                                    context);
                    begin(
                            new AdminRequest.RestoreTable(
                                    source.identity(), target, request.atMillis()),
                            table.region(),
                            context);
                });
    }

    /**
     * Fails because point-in-time recovery is disabled. If it cannot be enabled, the message gives
     * the reason.
     */
    private static void refuse(TableDescriptor source, OperationContext context) {
        ApiError disabled = RestoredTables.notEnabled(source.name());
        context.callAdmin(
                new AdminRequest.DescribeRecovery(source.accountId(), source.name()),
                response ->
                        context.fail(
                                response
                                                instanceof
                                                AdminResponse.Failed(
                                                        ApiError.ContinuousBackupsUnavailable(
                                                                String why))
                                        ? new ApiError.PointInTimeRecoveryUnavailable(
                                                disabled.message() + ". " + why)
                                        : disabled));
    }

    /** Sends a request that begins a restore, and answers with the new table. */
    public static void begin(AdminRequest request, String sourceRegion, OperationContext context) {
        ControlPlane.describe(
                context,
                request,
                (table, contents) ->
                        context.answer(
                                new RestoreTableResponse(
                                        TableDescriptions.restoring(context, sourceRegion)
                                                .describe(table, contents))));
    }
}
