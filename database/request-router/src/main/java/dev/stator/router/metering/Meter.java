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
 * it. Without Contributor Insights, a count allocates nothing once its table has a line.
 *
 * <p>An {@code owner} is the identity of the table, or of one of its global indexes. A {@code key}
 * is that of an item, or what {@link #keyOf} gives for a range.
 */
public final class Meter {
    /** The key of a call that has none, such as a Scan. */
    private static final PlacementKey NO_KEY = PlacementKey.FIRST;

    /** The counts of one owner. */
    private static final class Line {
        private final TableId owner;
        private final Reading reading;

        /** The newest that a call has come with. */
        private TableDescriptor table;

        private @Nullable KeyCounts keys;

        Line(TableDescriptor table, TableId owner, Resource resource) {
            this.table = table;
            this.owner = owner;
            this.reading = new Reading(resource);
        }

        Insights.@Nullable Mode mode() {
            Map<String, Insights> all = table.settings().insights();
            Insights own =
                    all.isEmpty() || isOfOthers() ? null : all.get(reading.resource().index());
            return own == null ? null : own.mode();
        }

        boolean isOfOthers() {
            return reading.resource().equals(Resource.OTHERS);
        }

        KeyCounts keys() {
            if (keys == null) {
                keys = new KeyCounts(partitionKeyValues(table, owner));
            }
            return keys;
        }

        Reading close() {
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

    private final Map<TableId, Line> lines = new LinkedHashMap<>();

    /** Spares most counts the look-up. */
    private @Nullable Line last;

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
            TableDescriptor table, TableId owner, PlacementKey key, ConsumedUnits charge) {
        if (charge.isFree()) {
            return;
        }
        Line line = line(table, owner);
        line.reading.units().consume(charge.access(), charge.units());
        if (line.mode() == Insights.Mode.ACCESSED_AND_THROTTLED_KEYS && !key.equals(NO_KEY)) {
            line.keys().accessed(key, charge.access(), charge.units());
        }
        List<IndexUnits> indexes = charge.indexes();
        for (int i = 0; i < indexes.size(); i++) {
            IndexUnits index = indexes.get(i);
            if (!index.isLocal()) {
                line(table, index.global()).reading.units().consume(Access.WRITE, index.units());
            }
        }
    }

    /** Returns whether writes must bring their images, for the keys that they have in indexes. */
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
                    || line(table, units.global()).mode()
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
                line(table, units.global())
                        .keys()
                        .accessed(key, Access.WRITE, (double) units.units() / keys.size());
            }
        }
    }

    /**
     * Counts a call that a limit of the owner has refused. A write that an index holds back counts
     * for no key, as in the service.
     *
     * @param least see {@link ConsumedUnits#least}
     */
    public void throttled(
            TableDescriptor table,
            TableId owner,
            PlacementKey key,
            ConsumedUnits least,
            Limit limit) {
        Line line = line(table, owner);
        line.reading.units().throttle(least.access(), limit, least.units());
        if (line.mode() != null
                && !key.equals(NO_KEY)
                && (least.access() == Access.READ || owner.equals(table.id()))) {
            line.keys().throttled(key);
        }
    }

    /** Notes the units that the owner has left for bursts, over all routers. */
    public void burstLeft(TableDescriptor table, TableId owner, Access access, double units) {
        line(table, owner).reading.units().noteBurst(access, units);
    }

    public void failedCondition(TableDescriptor table) {
        line(table, table.id()).reading.countFailedCondition();
    }

    /** Counts an item that was refused because a transaction holds it. */
    public void conflict(TableDescriptor table) {
        line(table, table.id()).reading.countConflict();
    }

    /** Returns the counts to which a request that ends is to be added. */
    public RequestCounts requests(TableDescriptor table, Operation operation) {
        return line(table, table.id()).reading.requestsOf(operation);
    }

    /** Returns what was counted since the last call. */
    public List<Reading> collect() {
        List<Reading> collected = lines.values().stream().map(Line::close).toList();
        lines.clear();
        last = null;
        return collected;
    }

    private Line line(TableDescriptor table, TableId owner) {
        Line line = last != null && last.owner.value() == owner.value() ? last : lines.get(owner);
        if (line == null) {
            Resource resource =
                    lines.size() < Readings.RESOURCES_MAX
                            ? Resource.of(table, owner)
                            : Resource.OTHERS;
            TableId id = resource.equals(Resource.OTHERS) ? TableId.NONE : owner;
            line = lines.computeIfAbsent(id, _ -> new Line(table, id, resource));
        }
        line.table = table;
        last = line;
        return line;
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
