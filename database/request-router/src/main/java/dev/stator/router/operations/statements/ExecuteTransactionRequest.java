package dev.stator.router.operations.statements;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.StatementText;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/**
 * Runs up to a hundred statements, all of them or none.
 *
 * @param clientRequestToken the idempotency token
 */
public record ExecuteTransactionRequest(
        List<StatementText> transactStatements,
        Optional<String> clientRequestToken,
        ReturnConsumedCapacity returnConsumedCapacity)
        implements ApiRequest {
    public ExecuteTransactionRequest {
        transactStatements = List.copyOf(transactStatements);
    }

    @Override
    public Operation operation() {
        return Operation.EXECUTE_TRANSACTION;
    }

    @Override
    public void start(OperationContext context) {
        ExecuteTransactionOperation.start(this, context);
    }
}
