package dev.stator.model.history;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * An item as a client was shown it.
 *
 * @param writeId of the call that made it so; zero where there is no item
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
