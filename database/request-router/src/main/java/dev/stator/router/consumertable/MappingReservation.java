package dev.stator.router.consumertable;

import static dev.stator.router.consumertable.ConsumerTable.number;
import static dev.stator.router.consumertable.ConsumerTable.text;
import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A mapping's share of its account's quotas: a unique pair of stream and function, and the
 * characters of its filters.
 *
 * @param cancellation present while the reservation is pending; this write makes its change fail
 */
record MappingReservation(ItemKey key, String pair, long chars, Optional<RowWrite> cancellation) {

    /** Returns the attribute {@code reserved} for a change, or empty if it needs no more quota. */
    static Optional<AttributeValue> neededFor(Optional<Mapping> before, Mapping after) {
        long moreChars =
                filterChars(after) - before.map(MappingReservation::filterChars).orElse(0L);
        if (moreChars <= 0
                && before.map(MappingReservation::pair).equals(Optional.of(pair(after)))) {
            return Optional.empty();
        }
        AttributesBuilder map = new AttributesBuilder();
        map.put("pair", value(pair(after)));
        map.put("chars", value(Math.max(0, moreChars)));
        return Optional.of(map.toMap());
    }

    /** Returns the reservations of an item's stored mapping and of its pending change. */
    static List<MappingReservation> in(Item item) {
        ItemKey key = ItemKey.of(item);
        List<MappingReservation> found = new ArrayList<>();
        if (MappingItems.hasMapping(item)) {
            Mapping mapping = MappingItems.decode(item).mapping();
            found.add(
                    new MappingReservation(
                            key, pair(mapping), filterChars(mapping), Optional.empty()));
        }
        if (item.get("reserved") instanceof AttributeValue.M requested) {
            Item map = new Item(requested.entries());
            RowWrite cancel =
                    found.isEmpty()
                            ? RowWrite.delete(key, "attribute_not_exists(#mapping)", Map.of())
                            : new RowWrite(
                                    key,
                                    "REMOVE #reserved",
                                    "attribute_exists(#reserved)",
                                    Map.of());
            found.add(
                    new MappingReservation(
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
