package dev.stator.router.operations.context;

import dev.stator.api.catalogue.IamAction;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.table.RolloutTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.tables.TableContents;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Asks the control plane about one table; errors end the operation. */
public final class ControlPlane {
    private ControlPlane() {}

    public static void call(
            OperationContext context, AdminRequest request, Consumer<TableDescriptor> then) {
        call(context, request, then, context::fail);
    }

    /** Like {@link #call}, but also passes on the table's item counts and sizes. */
    public static void describe(
            OperationContext context,
            AdminRequest request,
            BiConsumer<TableDescriptor, TableContents> then) {
        ask(context, request, then, context::fail);
    }

    public static void call(
            OperationContext context,
            AdminRequest request,
            Consumer<TableDescriptor> then,
            Consumer<ApiError> otherwise) {
        ask(context, request, (table, _) -> then.accept(table), otherwise);
    }

    public static void ask(
            OperationContext context,
            AdminRequest request,
            BiConsumer<TableDescriptor, TableContents> then,
            Consumer<ApiError> otherwise) {
        context.callAdmin(request, response -> expectTable(context, response, then, otherwise));
    }

    /**
     * Finds a table for a call about its settings. A replica that is CREATING counts as missing.
     */
    public static void find(
            OperationContext context,
            String name,
            Consumer<TableDescriptor> then,
            Consumer<ApiError> otherwise) {
        call(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                table -> {
                    if (table.isNewReplica()) {
                        otherwise.accept(
                                new ApiError.ResourceNotFound(Messages.tableNotFound(name)));
                    } else {
                        then.accept(table);
                    }
                },
                otherwise);
    }

    /** Continues with an answer that must be a table or an error. */
    public static void expectTable(
            OperationContext context,
            AdminResponse response,
            BiConsumer<TableDescriptor, TableContents> then,
            Consumer<ApiError> otherwise) {
        switch (response) {
            case AdminResponse.Table(TableDescriptor table, TableContents contents) ->
                    then.accept(table, contents);
            case AdminResponse.Failed(ApiError error) -> otherwise.accept(error);
            default -> unexpected(context, response);
        }
    }

    /**
     * Authorizes a table that is given by name or ARN, and returns its name if the caller can reach
     * it.
     */
    public static String authorizeTable(OperationContext context, String given) {
        return authorizeTable(context, given, RequestKeys.NONE);
    }

    public static String authorizeTable(OperationContext context, String given, RequestKeys keys) {
        TableReference reference = TableReference.parse(given);
        context.authorize(context.operation().action(), reference, keys);
        reference.checkControlAccess(context);
        return reference.name();
    }

    /**
     * Refuses the name of a rollout's table, which holds the feature level, to all but operators.
     */
    public static void checkNewTableName(OperationContext context, String name) {
        if (name.equals(RolloutTable.NAME) && !context.isOperator()) {
            throw new ApiException(
                    new ApiError.AccessDenied(
                            "Only a key with 'operator: true' may create the table "
                                    + RolloutTable.NAME));
        }
    }

    /** Authorizes a table's replica in another region, as a request to that region would. */
    public static void authorizeReplica(
            OperationContext context, IamAction action, IamResource.Replica replica) {
        context.authorize(
                action,
                replica,
                RequestKeys.NONE.with(ConditionKey.REQUESTED_REGION, replica.region()));
    }

    /**
     * Sends a request to auto-admin, and continues with its answer. An error ends the operation.
     */
    public static <R extends AdminResponse> void forward(
            OperationContext context, AdminRequest request, Class<R> expected, Consumer<R> then) {
        context.callAdmin(
                request,
                response -> {
                    if (response instanceof AdminResponse.Failed(ApiError error)) {
                        context.fail(error);
                    } else if (expected.isInstance(response)) {
                        then.accept(expected.cast(response));
                    } else {
                        unexpected(context, response);
                    }
                });
    }

    public static void unexpected(OperationContext context, AdminResponse response) {
        context.fail(
                new ApiError.InternalServerError(
                        "The control plane answered what was not asked: "
                                + response.getClass().getSimpleName()));
    }
}
