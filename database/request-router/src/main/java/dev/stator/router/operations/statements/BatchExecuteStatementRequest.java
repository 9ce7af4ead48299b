package dev.stator.router.operations.statements;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.StatementText;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;

/** Runs statements, each by itself. */
public record BatchExecuteStatementRequest(
        List<StatementText> statements, ReturnConsumedCapacity returnConsumedCapacity)
        implements ApiRequest {
    public BatchExecuteStatementRequest {
        statements = List.copyOf(statements);
    }

    @Override
    public Operation operation() {
        return Operation.BATCH_EXECUTE_STATEMENT;
    }

    @Override
    public void start(OperationContext context) {
        BatchExecuteStatementOperation.start(this, context);
    }
}
