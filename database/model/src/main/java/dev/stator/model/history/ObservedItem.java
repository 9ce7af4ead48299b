package dev.stator.model.history;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * An item as a client has read it.
 *
 * @param writeId the id of its last write; zero if the item is absent
 */
public record ObservedItem(ItemImage image, long writeId) {
    public static final ObservedItem ABSENT = new ObservedItem(ItemImage.ABSENT, 0);

    public static ObservedItem of(Item item) {
        return new ObservedItem(WorkloadItems.image(item), WorkloadItems.writeId(item));
    }

    public static ObservedItem of(Optional<Item> item) {
        return item.map(ObservedItem::of).orElse(ABSENT);
    }
}
