package dev.stator.router.operations;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * A request of an operation whose feature is not built.
 *
 * @param resource its subject other than a table, such as the name of a global table
 */
public record UnbuiltRequest(
        Operation operation, Optional<String> tableName, Optional<String> resource)
        implements ApiRequest {
    @Override
    public void start(OperationContext context) {
        UnbuiltOperations.start(this, context);
    }
}
