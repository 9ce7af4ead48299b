package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * The answer to a PutItem.
 *
 * @param attributes absent unless they were requested and exist
 */
public record PutItemResponse(
        Optional<Item> attributes,
        Optional<ConsumedCapacity> consumedCapacity,
        Optional<ItemCollectionMetrics> itemCollectionMetrics)
        implements ApiResponse {}
