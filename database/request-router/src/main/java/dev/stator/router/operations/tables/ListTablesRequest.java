package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/**
 * Lists the names of the account's tables in order (API reference, ListTables).
 *
 * @param limit the maximum number of names in a page
 */
public record ListTablesRequest(Optional<String> exclusiveStartTableName, int limit)
        implements ApiRequest {
    public static final int DEFAULT_LIMIT = 100;

    /**
     * A page of table names.
     *
     * @param lastEvaluatedTableName present if more follow
     */
    public record Response(List<String> tableNames, Optional<String> lastEvaluatedTableName)
            implements ApiResponse {
        public Response {
            tableNames = List.copyOf(tableNames);
        }
    }

    @Override
    public Operation operation() {
        return Operation.LIST_TABLES;
    }

    @Override
    public void start(OperationContext context) {
        context.authorize(IamResource.Wildcard.TABLES);
        context.callAdmin(
                new AdminRequest.ListTables(context.accountId(), exclusiveStartTableName, limit),
                response -> {
                    switch (response) {
                        case AdminResponse.TableNames(List<String> names, boolean more) ->
                                context.answer(
                                        new Response(
                                                names,
                                                more && !names.isEmpty()
                                                        ? Optional.of(names.getLast())
                                                        : Optional.empty()));
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }
}
