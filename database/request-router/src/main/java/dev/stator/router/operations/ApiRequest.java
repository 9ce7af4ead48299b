package dev.stator.router.operations;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.context.OperationContext;

/**
 * A request of the API, parsed and checked against the constraints of the service model: required
 * members are present, enumerations known, lengths and ranges right, attribute values well formed.
 * Everything else (expressions, keys, what the table is) is left to the operation.
 *
 * <p>Members that the request left out and that have a default hold the default. Where the rules
 * tell an absent member from an empty one it is an {@code Optional}. Maps that are handed to a
 * request belong to it from then on: they are not copied.
 */
public interface ApiRequest {
    /** Returns its row of the catalogue. */
    Operation operation();

    /**
     * Runs the operation, on the context's owner thread. The answer is given to the context, at
     * once or later. The checks that need no table come first, in DynamoDB's order. Then the
     * operation authorizes its resources, and only then looks anything up.
     *
     * @throws dev.stator.model.error.ApiException if the request is refused at once
     */
    void start(OperationContext context);
}
