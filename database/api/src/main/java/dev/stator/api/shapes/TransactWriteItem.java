package dev.stator.api.shapes;

import java.util.Optional;

/**
 * One action of a TransactWriteItems.
 *
 * @param condition always an expression, if there is one
 * @param malformed the error message for the first invalid member. DynamoDB reports errors in the
 *     order of the actions, so the parser leaves this one to the operation
 */
public record TransactWriteItem(
        String tableName,
        TransactedChange change,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        Optional<String> malformed) {}
