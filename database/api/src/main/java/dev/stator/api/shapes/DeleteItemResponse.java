package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * The answer to a DeleteItem.
 *
 * @param attributes absent unless they were requested and exist
 */
public record DeleteItemResponse(
        Optional<Item> attributes,
        Optional<ConsumedCapacity> consumedCapacity,
        Optional<ItemCollectionMetrics> itemCollectionMetrics)
        implements ApiResponse {}
