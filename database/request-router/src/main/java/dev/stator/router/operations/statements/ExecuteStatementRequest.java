package dev.stator.router.operations.statements;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.StatementText;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Runs a statement.
 *
 * @param limit the maximum number of items to evaluate; absent for as many as fit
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
