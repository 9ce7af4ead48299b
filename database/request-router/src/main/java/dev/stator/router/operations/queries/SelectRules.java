package dev.stator.router.operations.queries;

import dev.stator.api.shapes.EnumChoice;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.Select;
import dev.stator.model.error.ApiException;

/** Validates Select against the other members of a Query or Scan (API reference, Query: Select). */
final class SelectRules {
    private SelectRules() {}

    static void check(RangeRead read) {
        if (read.select().isEmpty()) {
            return;
        }
        Select select =
                switch (read.select().get()) {
                    case EnumChoice.Known<Select>(Select known) -> known;
                    case EnumChoice.Unknown<Select>(String refusal) -> throw refusal(refusal);
                };
        boolean hasExpression = read.projection().expression().isPresent();
        boolean hasAttributes = read.projection().attributesToGet().isPresent();
        if (select == Select.SPECIFIC_ATTRIBUTES) {
            if (!hasExpression && !hasAttributes) {
                throw refusal(
                        "Must specify the AttributesToGet or ProjectionExpression when choosing to"
                                + " get SPECIFIC_ATTRIBUTES");
            }
            return;
        }
        if (hasExpression || hasAttributes) {
            throw refusal(
                    "Cannot specify the "
                            + (hasExpression ? "ProjectionExpression" : "AttributesToGet")
                            + " when choosing to get "
                            + (select == Select.COUNT ? "only the Count" : select.name()));
        }
        if (select == Select.ALL_PROJECTED_ATTRIBUTES && read.indexName().isEmpty()) {
            throw refusal(
                    "ALL_PROJECTED_ATTRIBUTES can be used only when Querying using an IndexName");
        }
    }

    private static ApiException refusal(String message) {
        return ApiException.validation("1 validation error detected: " + message);
    }
}
