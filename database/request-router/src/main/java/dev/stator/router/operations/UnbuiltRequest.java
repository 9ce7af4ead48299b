package dev.stator.router.operations;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/**
 * A request of an operation whose feature is not built.
 *
 * @param resource what it is about, if that is no table: the name of a global table and the like
 */
public record UnbuiltRequest(
        Operation operation, Optional<String> tableName, Optional<String> resource)
        implements ApiRequest {
    /** The operations that have such requests. */
    private static final List<Operation> OPERATIONS =
            List.of(
                    Operation.CREATE_GLOBAL_TABLE,
                    Operation.DESCRIBE_GLOBAL_TABLE,
                    Operation.LIST_GLOBAL_TABLES,
                    Operation.UPDATE_GLOBAL_TABLE,
                    Operation.DESCRIBE_GLOBAL_TABLE_SETTINGS,
                    Operation.UPDATE_GLOBAL_TABLE_SETTINGS,
                    Operation.DESCRIBE_TABLE_REPLICA_AUTO_SCALING,
                    Operation.UPDATE_TABLE_REPLICA_AUTO_SCALING,
                    Operation.ENABLE_KINESIS_STREAMING_DESTINATION,
                    Operation.DISABLE_KINESIS_STREAMING_DESTINATION,
                    Operation.DESCRIBE_KINESIS_STREAMING_DESTINATION,
                    Operation.UPDATE_KINESIS_STREAMING_DESTINATION,
                    Operation.START_BULK_PUT_ITEMS,
                    Operation.DESCRIBE_BULK_OPERATION,
                    Operation.LIST_BULK_OPERATIONS,
                    Operation.CANCEL_BULK_OPERATION);

    /** Whether the operation only answers as the service does where a feature is off. */
    public static boolean isUnbuilt(Operation operation) {
        return OPERATIONS.contains(operation);
    }

    @Override
    public void start(OperationContext context) {
        UnbuiltOperations.start(this, context);
    }
}
