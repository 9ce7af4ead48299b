package dev.stator.router.metering;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.Insights;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls and requests of one router until they are collected. The router's thread owns
 * it. Without Contributor Insights, a count allocates nothing once its table has an entry.
 *
 * <p>An {@code owner} is the identity of the table, or of one of its global indexes. A {@code key}
 * is that of an item, or what {@link #keyOf} gives for a range.
 */
public final class Meter {
    /** The key of a call that has none, such as a Scan. */
    private static final PlacementKey NO_KEY = PlacementKey.FIRST;

    /** The counts of one owner. */
    private static final class OwnerCounts {
        private final TableId owner;
        private final MeterReading reading;

        /** The descriptor from the most recent call. */
        private TableDescriptor table;

        private @Nullable KeyCounts keys;

        OwnerCounts(TableDescriptor table, TableId owner, MeteredResource resource) {
            this.table = table;
            this.owner = owner;
            this.reading = new MeterReading(resource);
        }

        Insights.@Nullable Mode mode() {
            Map<String, Insights> all = table.settings().insights();
            Insights own =
                    all.isEmpty() || isOfOthers() ? null : all.get(reading.resource().index());
            return own == null ? null : own.mode();
        }

        boolean isOfOthers() {
            return reading.resource().equals(MeteredResource.OTHERS);
        }

        KeyCounts keys() {
            if (keys == null) {
                keys = new KeyCounts(partitionKeyValues(table, owner));
            }
            return keys;
        }

        MeterReading close() {
            Insights.Mode mode = mode();
            if (mode != null) {
                reading.noteKeys(mode, keys().asText());
            }
            if (!isOfOthers()) {
                SecondaryIndex.Global index = indexOf(table, owner);
                Throughput throughput =
                        index == null
                                ? table.settings().billing().throughput()
                                : index.throughput();
                for (Access access : Access.values()) {
                    reading.units().noteProvision(access, throughput.provisioned().units(access));
                }
            }
            return reading;
        }
    }

    private final Map<TableId, OwnerCounts> byOwner = new LinkedHashMap<>();

    /** Caches the last result, which saves most map look-ups. */
    private @Nullable OwnerCounts last;

    /** Returns the partition key to which a range is confined, if keys are counted at all. */
    public static PlacementKey keyOf(TableDescriptor table, TableId owner, KeyRange range) {
        if (table.settings().insights().isEmpty()) {
            return NO_KEY;
        }
        PlacementKey end = range.to();
        if (end == null
                || end.isBetweenCollections()
                || range.from().isBetweenCollections()
                || range.from().hash() != end.hash()) {
            return NO_KEY;
        }
        try {
            return range.from().collection(partitionKeyValues(table, owner));
        } catch (MalformedEncodingException pastTheCollection) {
            return NO_KEY; // An empty range may begin at the upper bound of its collection.
        }
    }

    /** Counts a call that was served, and the units of the global indexes that it changes. */
    public void consumed(
            TableDescriptor table, TableId owner, PlacementKey key, ConsumedUnits consumedUnits) {
        if (consumedUnits.isFree()) {
            return;
        }
        OwnerCounts counts = counts(table, owner);
        counts.reading.units().consume(consumedUnits.access(), consumedUnits.units());
        if (counts.mode() == Insights.Mode.ACCESSED_AND_THROTTLED_KEYS && !key.equals(NO_KEY)) {
            counts.keys().accessed(key, consumedUnits.access(), consumedUnits.units());
        }
        List<IndexUnits> indexes = consumedUnits.indexes();
        for (int i = 0; i < indexes.size(); i++) {
            IndexUnits index = indexes.get(i);
            if (!index.isLocal()) {
                counts(table, index.global()).reading.units().consume(Access.WRITE, index.units());
            }
        }
    }

    /**
     * Returns whether writes must return their item images, so that their index keys can be
     * counted.
     */
    public static boolean countsKeysOfIndexes(TableDescriptor table) {
        Map<String, Insights> all = table.settings().insights();
        return !all.isEmpty()
                && all.entrySet().stream()
                        .anyMatch(entry ->
                                !entry.getKey().equals(Insights.OF_TABLE)
                                        && entry.getValue().mode()
                                                == Insights.Mode.ACCESSED_AND_THROTTLED_KEYS);
    }

    /**
     * Counts the partition keys that a write has in global indexes. A moved entry counts for both.
     */
    public void wroteIndexes(
            TableDescriptor table, Change change, PartitionResponse.Written written) {
        if (!countsKeysOfIndexes(table)) {
            return;
        }
        for (IndexUnits units : written.indexUnits()) {
            SecondaryIndex.Global index = indexOf(table, units.global());
            if (index == null
                    || counts(table, units.global()).mode()
                            != Insights.Mode.ACCESSED_AND_THROTTLED_KEYS) {
                continue;
            }
            IndexEntries entries = new IndexEntries(table.key(), index);
            List<PlacementKey> keys =
                    Stream.of(written.before(), written.imageAfter(change))
                            .flatMap(image -> image.flatMap(entries::placementOf).stream())
                            .map(key -> key.collection(index.keySchema().partitionKey().size()))
                            .toList();
            for (PlacementKey key : keys) {
                counts(table, units.global())
                        .keys()
                        .accessed(key, Access.WRITE, (double) units.units() / keys.size());
            }
        }
    }

    /**
     * Counts a call that a limit of the owner has refused. A write that an index holds back counts
     * for no key, as in DynamoDB.
     *
     * @param minimum see {@link ConsumedUnits#minimum}
     */
    public void throttled(
            TableDescriptor table,
            TableId owner,
            PlacementKey key,
            ConsumedUnits minimum,
            Limit limit) {
        OwnerCounts counts = counts(table, owner);
        counts.reading.units().throttle(minimum.access(), limit, minimum.units());
        if (counts.mode() != null
                && !key.equals(NO_KEY)
                && (minimum.access() == Access.READ || owner.equals(table.id()))) {
            counts.keys().throttled(key);
        }
    }

    /** Records the units that the owner has left for bursts, over all routers. */
    public void burstLeft(TableDescriptor table, TableId owner, Access access, double units) {
        counts(table, owner).reading.units().noteBurst(access, units);
    }

    public void failedCondition(TableDescriptor table) {
        counts(table, table.id()).reading.countFailedCondition();
    }

    /** Counts an item that was refused because a transaction holds it. */
    public void conflict(TableDescriptor table) {
        counts(table, table.id()).reading.countConflict();
    }

    /** Returns the counts to which a request that ends is to be added. */
    public OperationCounts requests(TableDescriptor table, Operation operation) {
        return counts(table, table.id()).reading.requestsOf(operation);
    }

    /** Returns what was counted since the last call. */
    public List<MeterReading> collect() {
        List<MeterReading> collected = byOwner.values().stream().map(OwnerCounts::close).toList();
        byOwner.clear();
        last = null;
        return collected;
    }

    private OwnerCounts counts(TableDescriptor table, TableId owner) {
        OwnerCounts counts =
                last != null && last.owner.value() == owner.value() ? last : byOwner.get(owner);
        if (counts == null) {
            MeteredResource resource =
                    byOwner.size() < MeterReadings.RESOURCES_MAX
                            ? MeteredResource.of(table, owner)
                            : MeteredResource.OTHERS;
            TableId id = resource.equals(MeteredResource.OTHERS) ? TableId.NONE : owner;
            counts = byOwner.computeIfAbsent(id, _ -> new OwnerCounts(table, id, resource));
        }
        counts.table = table;
        last = counts;
        return counts;
    }

    private static int partitionKeyValues(TableDescriptor table, TableId owner) {
        SecondaryIndex.Global index = indexOf(table, owner);
        return index == null ? 1 : index.keySchema().partitionKey().size();
    }

    private static SecondaryIndex.@Nullable Global indexOf(TableDescriptor table, TableId owner) {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.placement().id().equals(owner)) {
                return index;
            }
        }
        return null;
    }
}
