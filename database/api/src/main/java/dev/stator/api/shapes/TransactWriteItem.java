package dev.stator.api.shapes;

import java.util.Optional;

/**
 * One action of a TransactWriteItems.
 *
 * @param condition always an expression, if there is one
 * @param malformed what the service says of the first member that cannot be, if any. It tells what
 *     is wrong first in the order of the actions, so the request is not refused when it is read.
 */
public record TransactWriteItem(
        String tableName,
        TransactedChange change,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        Optional<String> malformed) {}
