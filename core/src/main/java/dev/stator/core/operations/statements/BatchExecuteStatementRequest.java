package dev.stator.core.operations.statements;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.api.StatementText;
import dev.stator.core.operations.context.OperationContext;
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
