package dev.stator.tools.poweroff;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Items for the tests of the checkers. */
final class Items {
    private Items() {}

    /** As the write of that number leaves it. */
    static Item item(ItemKey key, long number) {
        return WorkloadItems.item(
                key, ItemImage.of(OptionalLong.of(number), OptionalLong.empty()), number, 0);
    }

    static Item with(Item item, String attribute, long value) {
        Map<String, AttributeValue> attributes = new TreeMap<>(item.attributes());
        attributes.put(attribute, WorkloadItems.number(value));
        return Item.of(attributes);
    }

    static Map<ItemKey, Item> table(Item... items) {
        return Stream.of(items)
                .collect(
                        Collectors.toMap(
                                item -> WorkloadItems.key(PowerOffTable.NAME, item), item -> item));
    }

    static StreamChange change(@Nullable Item before, @Nullable Item after, boolean byService) {
        ItemKey key =
                WorkloadItems.key(PowerOffTable.NAME, Objects.requireNonNullElse(before, after));
        return new StreamChange(
                key, Optional.ofNullable(before), Optional.ofNullable(after), byService);
    }
}
