package dev.stator.tools.poweroff;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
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
        return ItemForm.item(
                key, ItemImage.of(OptionalLong.of(number), OptionalLong.empty()), number, 0);
    }

    static Item with(Item item, String attribute, long value) {
        Map<String, AttributeValue> attributes = new TreeMap<>(item.attributes());
        attributes.put(attribute, ItemForm.number(value));
        return Item.of(attributes);
    }

    static Map<ItemKey, Item> table(Item... items) {
        return Stream.of(items)
                .collect(Collectors.toMap(item -> ItemForm.key(Table.NAME, item), item -> item));
    }

    static Change change(@Nullable Item before, @Nullable Item after, boolean byService) {
        ItemKey key = ItemForm.key(Table.NAME, Objects.requireNonNullElse(before, after));
        return new Change(key, Optional.ofNullable(before), Optional.ofNullable(after), byService);
    }
}
