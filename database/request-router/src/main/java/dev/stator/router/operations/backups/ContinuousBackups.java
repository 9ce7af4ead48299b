package dev.stator.router.operations.backups;

import dev.stator.api.shapes.DescribeContinuousBackupsResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Describes and changes the point-in-time recovery of a table (API reference,
 * DescribeContinuousBackups, UpdateContinuousBackups). Where it is disabled and stays so, the
 * table's description is enough, which an auto-admin of any version gives.
 */
public final class ContinuousBackups {
    private ContinuousBackups() {}

    public static void describe(
            DescribeContinuousBackupsRequest request, OperationContext context) {
        String name = ControlPlane.authorizeTable(context, request.tableName());
        ask(name, new AdminRequest.DescribeRecovery(context.accountId(), name), false, context);
    }

    public static void update(UpdateContinuousBackupsRequest request, OperationContext context) {
        String name = ControlPlane.authorizeTable(context, request.tableName());
        ask(
                name,
                new AdminRequest.ChangeRecovery(context.accountId(), name, request.periodDays()),
                request.periodDays() > 0,
                context);
    }

    private static void ask(
            String name, AdminRequest request, boolean enables, OperationContext context) {
        withTable(
                name,
                "Table not found: " + name,
                context,
                table -> {
                    if (enables || table.settings().recovery() != null) {
                        context.callAdmin(request, response -> answer(response, context));
                    } else {
                        answer(AdminResponse.Recovery.DISABLED, context);
                    }
                });
    }

    /**
     * Continues with a table of the caller. Operations about backups have their own error for a
     * missing one.
     */
    static void withTable(
            String name,
            String notFound,
            OperationContext context,
            Consumer<TableDescriptor> then) {
        ControlPlane.find(
                context,
                name,
                then,
                error ->
                        context.fail(
                                error instanceof ApiError.ResourceNotFound
                                        ? new ApiError.TableNotFound(notFound)
                                        : error));
    }

    private static void answer(AdminResponse response, OperationContext context) {
        switch (response) {
            case AdminResponse.Recovery(int days, long earliestMillis, long latestMillis) ->
                    context.answer(
                            new DescribeContinuousBackupsResponse(
                                    days == 0
                                            ? Optional.empty()
                                            : Optional.of(
                                                    new PointInTimeRecovery(
                                                            days, earliestMillis, latestMillis))));
            case AdminResponse.Failed(ApiError error) -> context.fail(error);
            default -> ControlPlane.unexpected(context, response);
        }
    }
}
