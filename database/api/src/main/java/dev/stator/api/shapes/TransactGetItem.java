package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * One read of a TransactGetItems.
 *
 * @param expressionAttributes without values
 * @param malformed as that of {@link TransactWriteItem}
 */
public record TransactGetItem(
        String tableName,
        Item key,
        ReadProjection projection,
        ExpressionAttributes expressionAttributes,
        Optional<String> malformed) {}
