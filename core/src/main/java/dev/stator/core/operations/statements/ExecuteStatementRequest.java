package dev.stator.core.operations.statements;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.api.StatementText;
import dev.stator.core.operations.context.OperationContext;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Runs a statement.
 *
 * @param limit evaluated items at most; absent for as many as fit
 */
public record ExecuteStatementRequest(
        StatementText statement,
        Optional<String> nextToken,
        OptionalInt limit,
        ReturnConsumedCapacity returnConsumedCapacity)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.EXECUTE_STATEMENT;
    }

    @Override
    public void start(OperationContext context) {
        ExecuteStatementOperation.start(this, context);
    }
}
