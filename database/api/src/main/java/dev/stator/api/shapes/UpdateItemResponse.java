package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * The answer to an UpdateItem.
 *
 * @param attributes absent unless they were requested and exist
 */
public record UpdateItemResponse(
        Optional<Item> attributes,
        Optional<ConsumedCapacity> consumedCapacity,
        Optional<ItemCollectionMetrics> itemCollectionMetrics)
        implements ApiResponse {}
