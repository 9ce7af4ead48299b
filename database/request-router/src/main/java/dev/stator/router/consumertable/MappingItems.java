package dev.stator.router.consumertable;

import static dev.stator.router.consumertable.ConsumerTable.attribute;
import static dev.stator.router.consumertable.ConsumerTable.number;
import static dev.stator.router.consumertable.ConsumerTable.text;
import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.streams.StreamName;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * The stored form of a mapping. Its item has {@code format}, {@code version} and {@code mapping},
 * which clients write, and {@code progress}, which the consumer writes.
 */
public final class MappingItems {
    static final int FORMAT = 1;

    private MappingItems() {}

    /** Returns the attribute {@code mapping}. */
    static AttributeValue encode(StoredMapping stored) {
        Mapping mapping = stored.mapping();
        MappingSettings settings = mapping.settings();
        AttributesBuilder tags = new AttributesBuilder();
        stored.tags().forEach((key, text) -> tags.put(key, value(text)));
        AttributesBuilder map = new AttributesBuilder();
        map.put("uuid", value(mapping.uuid()));
        map.put("account", value(mapping.accountId()));
        map.put("region", value(mapping.region()));
        map.put("table", value(mapping.stream().tableName()));
        map.put("label", value(mapping.stream().label()));
        map.put("startingPosition", value(mapping.startingPosition().name()));
        map.put("revision", value(mapping.revision()));
        map.put("function", value(settings.functionName()));
        map.put("enabled", new AttributeValue.Bool(settings.isEnabled()));
        map.put("batchSize", value(settings.batchSize()));
        map.put("windowSeconds", value(settings.batchingWindowSeconds()));
        map.put("parallelization", value(settings.parallelizationFactor()));
        map.put("recordAgeSeconds", value(settings.recordAgeSecondsMax()));
        map.put("retries", value(settings.retriesMax()));
        map.put("bisects", new AttributeValue.Bool(settings.bisects()));
        map.put("itemFailures", new AttributeValue.Bool(settings.reportsItemFailures()));
        map.put(
                "filters",
                new AttributeValue.L(
                        settings.filterPatterns().stream().map(ConsumerTable::value).toList()));
        switch (settings.failureDestination().orElse(null)) {
            case FailureDestination.Bucket(String name) -> map.put("bucket", value(name));
            case FailureDestination.Queue(String arn) -> map.put("queue", value(arn));
            case null -> {}
        }
        if (settings.asksForMetrics()) {
            map.put("metrics", new AttributeValue.Bool(true));
        }
        map.put("tags", tags.toMap());
        map.put("created", value(stored.createdAtMillis()));
        map.put("modified", value(stored.modifiedAtMillis()));
        map.put("transition", value(stored.transition().name()));
        return map.toMap();
    }

    /** Returns the attribute {@code progress}. */
    public static AttributeValue encode(MappingProgress progress) {
        AttributesBuilder map = new AttributesBuilder();
        map.put("revision", value(progress.appliedRevision()));
        map.put("result", value(progress.lastResult()));
        progress.stopReason().ifPresent(reason -> map.put("stopped", value(reason)));
        map.put("delivered", value(progress.delivered()));
        map.put("givenUp", value(progress.givenUp()));
        map.put("trimmed", value(progress.trimmed()));
        return map.toMap();
    }

    /** Returns false for an item that has only the {@link MappingReservation} of a new mapping. */
    public static boolean hasMapping(Item item) {
        return item.get("mapping") != null;
    }

    public static StoredMapping decode(Item item) {
        long format = number(item, "format");
        if (format != FORMAT) {
            throw new MalformedEncodingException("unknown format of a mapping: " + format);
        }
        Item map = nested(item, "mapping");
        Item tagged = nested(map, "tags");
        SequencedMap<String, String> tags = new TreeMap<>();
        tagged.attributes().keySet().forEach(key -> tags.put(key, text(tagged, key)));
        return new StoredMapping(
                new Mapping(
                        text(map, "uuid"),
                        text(map, "account"),
                        text(map, "region"),
                        new StreamName(text(map, "table"), text(map, "label")),
                        Mapping.StartingPosition.valueOf(text(map, "startingPosition")),
                        settings(map),
                        number(map, "revision")),
                tags,
                number(map, "created"),
                number(map, "modified"),
                StoredMapping.State.valueOf(text(map, "transition")),
                number(item, "version"),
                item.get("progress") == null
                        ? MappingProgress.NONE
                        : progress(nested(item, "progress")));
    }

    private static MappingSettings settings(Item map) {
        return new MappingSettings(
                text(map, "function"),
                flag(map, "enabled"),
                Math.toIntExact(number(map, "batchSize")),
                Math.toIntExact(number(map, "windowSeconds")),
                Math.toIntExact(number(map, "parallelization")),
                Math.toIntExact(number(map, "recordAgeSeconds")),
                Math.toIntExact(number(map, "retries")),
                flag(map, "bisects"),
                flag(map, "itemFailures"),
                attribute(map, "filters", AttributeValue.L.class).elements().stream()
                        .map(pattern -> ((AttributeValue.S) pattern).value())
                        .toList(),
                optionalText(map, "bucket")
                        .<FailureDestination>map(FailureDestination.Bucket::new)
                        .or(() -> optionalText(map, "queue").map(FailureDestination.Queue::new)),
                map.get("metrics") != null);
    }

    private static MappingProgress progress(Item map) {
        return new MappingProgress(
                number(map, "revision"),
                text(map, "result"),
                optionalText(map, "stopped"),
                number(map, "delivered"),
                number(map, "givenUp"),
                number(map, "trimmed"));
    }

    private static Item nested(Item item, String name) {
        return new Item(attribute(item, name, AttributeValue.M.class).entries());
    }

    private static boolean flag(Item item, String name) {
        return attribute(item, name, AttributeValue.Bool.class).value();
    }

    private static Optional<String> optionalText(Item item, String name) {
        return item.get(name) == null ? Optional.empty() : Optional.of(text(item, name));
    }
}
