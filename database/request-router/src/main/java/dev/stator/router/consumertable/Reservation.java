package dev.stator.router.consumertable;

import static dev.stator.router.consumertable.ConsumerTable.number;
import static dev.stator.router.consumertable.ConsumerTable.text;
import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a mapping takes of its account: a pair of stream and function, and characters of filters.
 *
 * @param cancellation present while a change has only asked for it; makes that change fail
 */
record Reservation(ItemKey key, String pair, long chars, Optional<Write> cancellation) {

    /** Returns the attribute {@code reserved} for a change, or empty if it takes nothing more. */
    static Optional<AttributeValue> neededFor(Optional<Mapping> before, Mapping after) {
        long moreChars = filterChars(after) - before.map(Reservation::filterChars).orElse(0L);
        if (moreChars <= 0 && before.map(Reservation::pair).equals(Optional.of(pair(after)))) {
            return Optional.empty();
        }
        AttributesBuilder map = new AttributesBuilder();
        map.put("pair", value(pair(after)));
        map.put("chars", value(Math.max(0, moreChars)));
        return Optional.of(map.toMap());
    }

    /** Returns those of an item's mapping, and of its next version. */
    static List<Reservation> in(Item item) {
        ItemKey key = ItemKey.of(item);
        List<Reservation> found = new ArrayList<>();
        if (MappingItems.hasMapping(item)) {
            Mapping mapping = MappingItems.decode(item).mapping();
            found.add(new Reservation(key, pair(mapping), filterChars(mapping), Optional.empty()));
        }
        if (item.get("reserved") instanceof AttributeValue.M asked) {
            Item map = new Item(asked.entries());
            Write cancel =
                    found.isEmpty()
                            ? Write.delete(key, "attribute_not_exists(#mapping)", Map.of())
                            : new Write(
                                    key,
                                    "REMOVE #reserved",
                                    "attribute_exists(#reserved)",
                                    Map.of());
            found.add(
                    new Reservation(
                            key, text(map, "pair"), number(map, "chars"), Optional.of(cancel)));
        }
        return found;
    }

    private static long filterChars(Mapping mapping) {
        return mapping.settings().filterPatterns().stream().mapToLong(String::length).sum();
    }

    static String pair(Mapping mapping) {
        return String.join(
                "/",
                mapping.stream().tableName(),
                mapping.stream().label(),
                mapping.settings().functionName());
    }
}
