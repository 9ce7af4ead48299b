package dev.stator.router.metering;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.throttling.Consumption.KeyText;
import dev.stator.protocol.throttling.Consumption.Measure;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Counts the keys of one table or global index at one router, as Contributor Insights does. */
final class KeyCounts {
    /**
     * A write unit weighs as much as so many read units (developer guide, Contributor Insights).
     */
    private static final int WRITE_WEIGHT = 3;

    /** Longer values are truncated, and get a hash of the whole so that they stay distinct. */
    static final int TEXT_CODE_POINTS_MAX = 100;

    private final int partitionKeyValues;
    private final Map<Measure, KeySketch<PlacementKey>> sketches = new EnumMap<>(Measure.class);

    /**
     * @param partitionKeyValues the number of attributes in the partition key
     */
    KeyCounts(int partitionKeyValues) {
        this.partitionKeyValues = partitionKeyValues;
    }

    /**
     * @param key of an item, or of an item collection
     */
    void accessed(PlacementKey key, Access access, double units) {
        double weight = access == Access.WRITE ? WRITE_WEIGHT * units : units;
        count(key, weight, Measure.ACCESSED_KEYS, Measure.ACCESSED_ITEMS);
    }

    void throttled(PlacementKey key) {
        count(key, 1, Measure.THROTTLED_KEYS, Measure.THROTTLED_ITEMS);
    }

    private void count(PlacementKey key, double weight, Measure ofKeys, Measure ofItems) {
        PlacementKey collection = key.collection(partitionKeyValues);
        sketches.computeIfAbsent(ofKeys, _ -> new KeySketch<>()).add(collection, weight);
        if (!collection.equals(key)) {
            sketches.computeIfAbsent(ofItems, _ -> new KeySketch<>()).add(key, weight);
        }
    }

    /** Returns the sketches with keys as text, which is built only for the keys that are kept. */
    Map<Measure, KeySketch<KeyText>> asText() {
        Map<Measure, KeySketch<KeyText>> texts = new EnumMap<>(Measure.class);
        sketches.forEach((measure, sketch) -> {
            KeySketch<KeyText> copy = new KeySketch<>(sketch.floor());
            sketch.entries()
                    .forEach(
                            entry -> copy.restore(text(entry.key()), entry.count(), entry.error()));
            texts.put(measure, copy);
        });
        return texts;
    }

    private KeyText text(PlacementKey key) {
        List<String> values = key.values().stream().map(KeyCounts::text).toList();
        return new KeyText(
                shortened(String.join(", ", values.subList(0, partitionKeyValues))),
                values.stream().skip(partitionKeyValues).findFirst().map(KeyCounts::shortened));
    }

    private static String text(AttributeValue value) {
        return switch (value) {
            case AttributeValue.S(String text) -> text;
            case AttributeValue.N(DecimalNumber number) -> number.toString();
            case AttributeValue.B(Bytes bytes) ->
                    Base64.getEncoder().encodeToString(bytes.unsafeArray());
            default ->
                    throw new IllegalArgumentException("no key has the type " + value.typeName());
        };
    }

    private static String shortened(String text) {
        if (text.codePointCount(0, text.length()) <= TEXT_CODE_POINTS_MAX) {
            return text;
        }
        return text.substring(0, text.offsetByCodePoints(0, TEXT_CODE_POINTS_MAX))
                + "...#"
                + HexFormat.of().toHexDigits(text.hashCode());
    }
}
