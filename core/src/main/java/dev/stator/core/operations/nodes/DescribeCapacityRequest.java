package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import java.util.Optional;

/**
 * Asks, for an operator, what tables have consumed and were refused lately.
 *
 * @param seconds how far back
 * @param limit the most tables and indexes in the answer
 * @param keys the most keys in each ranking
 */
public record DescribeCapacityRequest(
        Optional<String> accountId, Optional<String> tableName, int seconds, int limit, int keys)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DESCRIBE_CAPACITY;
    }

    @Override
    public void start(OperationContext context) {
        DescribeCapacityOperation.start(this, context);
    }
}
