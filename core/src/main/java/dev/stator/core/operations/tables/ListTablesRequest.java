package dev.stator.core.operations.tables;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.IamResource;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminResponse;
import dev.stator.model.error.ApiError;
import java.util.List;
import java.util.Optional;

/**
 * Lists the names of the account's tables in order (API reference, ListTables).
 *
 * @param limit names per page at most
 */
public record ListTablesRequest(Optional<String> exclusiveStartTableName, int limit)
        implements ApiRequest {
    /** What is taken where the request names none. */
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
        context.bind(IamResource.Wildcard.TABLES);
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
