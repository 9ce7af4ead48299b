package dev.stator.api.shapes;

import dev.stator.model.Item;
import dev.stator.model.table.StreamViewType;
import java.util.Optional;

/**
 * The stream record for one change of one item.
 *
 * @param awsRegion of the caller
 * @param byService whether the service deleted the item since its time to live had passed
 */
public record StreamRecord(
        String eventId, EventName eventName, String awsRegion, Change change, boolean byService) {

    /** The kind of change. */
    public enum EventName {
        INSERT,
        MODIFY,
        REMOVE
    }

    /**
     * The change.
     *
     * @param createdAtSeconds since 1970
     */
    public record Change(
            long createdAtSeconds,
            String sequenceNumber,
            long sizeBytes,
            StreamViewType viewType,
            Images images) {}

    /** The item's key, and the images that the view type selects. */
    public record Images(Item keys, Optional<Item> newImage, Optional<Item> oldImage) {}
}
