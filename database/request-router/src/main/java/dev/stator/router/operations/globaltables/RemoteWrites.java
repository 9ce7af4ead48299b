package dev.stator.router.operations.globaltables;

import dev.stator.api.rules.Refusal;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeySchema;
import dev.stator.model.validation.ValueRules;
import dev.stator.protocol.globaltables.RemoteCall.ApplyWrites;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks what another region sends, before any of it reaches a partition. It refuses only what no
 * client can have written there, whatever that region's indexes and limits are.
 */
final class RemoteWrites {
    /** Far above the longest key, whose bytes may all be escaped. */
    private static final int KEY_BYTES_MAX = 8 << 10;

    /**
     * Bounds rounds, and how far a version is ahead of the clock. Local writes can always go
     * higher.
     */
    private static final long NUMBER_MAX = 1L << 62;

    private static final int TIMES_KEPT_MAX = 1 << 29;

    private RemoteWrites() {}

    /**
     * @throws dev.stator.model.error.ApiException if any of the writes is not valid
     */
    static List<Write> checked(ApplyWrites call, KeySchema schema, long nowMillis) {
        require(call.items().size() <= ApplyWrites.ITEMS_MAX, "there are too many");
        require(isRound(call.round()), "the round is out of range");
        long microsMax = NUMBER_MAX + TimeUnit.MILLISECONDS.toMicros(nowMillis);
        try {
            call.items().forEach(write -> check(write, schema, microsMax));
        } catch (MalformedEncodingException e) {
            require(false, "a key or an item cannot be decoded");
        }
        return call.items().stream()
                .map(write ->
                        ReplicaData.writeOf(
                                write.key(),
                                new Change.Replicated(
                                        write,
                                        call.target().fromReplicaId(),
                                        call.round(),
                                        call.replacesEqual())))
                .toList();
    }

    static boolean fits(PlacementKey key) {
        return key.bytes().size() <= KEY_BYTES_MAX;
    }

    private static void check(VersionedItem write, KeySchema schema, long microsMax) {
        Version version = write.version();
        require(
                version.micros() >= 0
                        && version.micros() <= microsMax
                        && version.timesKept() >= 0
                        && version.timesKept() <= TIMES_KEPT_MAX,
                "a version is out of range");
        require(
                !version.region().isEmpty()
                        && version.region().length() <= Version.REGION_LENGTH_MAX,
                "the name of a region is empty or too long");
        require(version.isDelete() == write.item().isEmpty(), "a version does not match its item");
        require(
                version.isDelete() ? isRound(write.round()) : write.round() == 0,
                "the round of a write is out of range");
        require(fits(write.key()), "a key is too long");
        Item item = write.item().orElseGet(() -> attributesOf(write.key(), schema));
        schema.validateItem(item);
        require(schema.placementKey(item).equals(write.key()), "a key is not that of its item");
        require(ValueRules.fitNesting(item), "an item is nested too deeply");
        var _ = ValueRules.checkSize(item);
    }

    private static Item attributesOf(PlacementKey key, KeySchema schema) {
        List<String> names = schema.names();
        List<AttributeValue> values = key.values();
        require(values.size() == names.size(), "a key is not one of the table");
        AttributesBuilder attributes = new AttributesBuilder(names.size());
        for (int i = 0; i < names.size(); i++) {
            attributes.put(names.get(i), values.get(i));
        }
        return attributes.toItem();
    }

    private static boolean isRound(long round) {
        return round >= 0 && round <= NUMBER_MAX;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Refusal.invalid("The replicated writes are not valid: " + otherwise);
        }
    }
}
