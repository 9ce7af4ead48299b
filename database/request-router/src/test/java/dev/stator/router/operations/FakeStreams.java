package dev.stator.router.operations;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ToReadChanges;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardSequence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The streams of a cluster in memory; its partitions know them, and keep their logs. */
public final class FakeStreams {
    private final NavigableMap<StreamName, StreamDescriptor> streams =
            new TreeMap<>(
                    Comparator.comparing(StreamName::tableName).thenComparing(StreamName::label));
    private final Map<Long, LonePartition> partitions = new HashMap<>();
    private long version;
    private long nowMillis = FakeCluster.NOW_MILLIS;

    /** How often the control plane was asked about a stream. */
    int descriptions;

    /** From when on sequence numbers name their shard; empty below feature level 9. */
    public OptionalLong namedSinceMillis = OptionalLong.of(1);

    /** Of the last read of a shard. */
    public boolean waitsForUnresponsiveNodes;

    /** Whether nodes say that nothing is missing, as they may below feature level 11. */
    public boolean hidesLosses;

    /** The table is new, or was changed. */
    void defined(TableDescriptor table, List<LonePartition> its) {
        TableDefinition definition = TableDefinition.of(table);
        if (!definition.concernsPartitions()) {
            return;
        }
        version++;
        List<StreamBounds> reported = new ArrayList<>();
        for (int i = 0; i < its.size(); i++) {
            partitions.put(table.partitions().get(i).groupId(), its.get(i));
            its.get(i).define(version, definition).ifPresent(reported::add);
        }
        TableSettings.Stream stream = table.settings().stream();
        if (stream != null) {
            StreamName name = new StreamName(table.name(), stream.label());
            StreamDescriptor before = streams.get(name);
            List<StreamShardSequence> bounds = new ArrayList<>();
            for (int i = 0; i < reported.size(); i++) {
                bounds.add(
                        before == null
                                ? StreamShardSequence.first(reported.get(i), FakeCluster.NOW_MILLIS)
                                : before.bounds().get(i).with(reported.get(i), nowMillis));
            }
            streams.put(name, new StreamDescriptor(table, stream, FakeCluster.NOW_MILLIS, bounds));
        }
    }

    /** All shards of a table's stream end, and the control plane does not know it yet. */
    public void endShards(String tableName) {
        StreamDescriptor stream = lastOf(tableName);
        for (int i = 0; i < stream.bounds().size(); i++) {
            partition(stream, i)
                    .endStreamShard(
                            new StreamBounds(
                                    stream.stream().label(),
                                    stream.bounds().get(i).last().sinceLsn(),
                                    StreamBounds.OPEN));
        }
    }

    /** The last shards of a table's stream end without an entry, as those of a split may. */
    public void endEmpty(String tableName) {
        StreamDescriptor stream = lastOf(tableName);
        List<StreamShardSequence> bounds =
                stream.bounds().stream()
                        .map(line ->
                                new StreamShardSequence(
                                        line.origin(), line.openings(), line.last().sinceLsn()))
                        .toList();
        streams.put(
                new StreamName(tableName, stream.stream().label()),
                new StreamDescriptor(
                        stream.table(), stream.stream(), stream.createdAtMillis(), bounds));
    }

    /** The control plane learns what has become of the shards. */
    public void noteShards(String tableName) {
        nowMillis++;
        StreamDescriptor stream = lastOf(tableName);
        List<StreamShardSequence> bounds = new ArrayList<>();
        for (int i = 0; i < stream.bounds().size(); i++) {
            StreamBounds reported = partition(stream, i).lastShard().orElseThrow();
            bounds.add(stream.bounds().get(i).with(reported, nowMillis));
        }
        streams.put(
                new StreamName(tableName, stream.stream().label()),
                new StreamDescriptor(
                        stream.table(), stream.stream(), stream.createdAtMillis(), bounds));
    }

    /** The shards that have a successor leave the stream. */
    public void forgetEndedShards(String tableName) {
        StreamDescriptor stream = lastOf(tableName);
        List<StreamShardSequence> bounds = new ArrayList<>();
        for (int i = 0; i < stream.bounds().size(); i++) {
            long group = stream.table().partitions().get(i).groupId();
            bounds.add(stream.bounds().get(i).withoutEnded(group, nowMillis));
        }
        streams.put(
                new StreamName(tableName, stream.stream().label()),
                new StreamDescriptor(
                        stream.table(), stream.stream(), stream.createdAtMillis(), bounds));
    }

    /** A table's streams expire. */
    public void forgetStreams(String tableName) {
        streams.keySet().removeIf(name -> name.tableName().equals(tableName));
    }

    private StreamDescriptor lastOf(String tableName) {
        return streams.entrySet().stream()
                .filter(entry -> entry.getKey().tableName().equals(tableName))
                .map(Map.Entry::getValue)
                .reduce((_, later) -> later)
                .orElseThrow();
    }

    private LonePartition partition(StreamDescriptor stream, int index) {
        return Objects.requireNonNull(
                partitions.get(stream.table().partitions().get(index).groupId()));
    }

    /** The table goes; its stream can be read on. */
    void deleted(TableDescriptor table, List<LonePartition> its) {
        TableSettings.Stream stream = table.settings().stream();
        if (stream != null) {
            TableSettings.Stream ended =
                    new TableSettings.Stream(false, stream.viewType(), stream.label());
            defined(table.withSettings(table.settings().withStream(ended)), its);
        }
    }

    AdminResponse describe(StreamName name) {
        descriptions++;
        StreamDescriptor stream = streams.get(name);
        return stream == null
                ? new AdminResponse.Failed(new ApiError.ResourceNotFound("gone"))
                : new AdminResponse.Stream(stream);
    }

    AdminResponse numbered(StreamDescriptor stream) {
        return namedSinceMillis.isPresent()
                ? new AdminResponse.NamedStream(stream, namedSinceMillis.getAsLong())
                : new AdminResponse.Stream(stream);
    }

    AdminResponse list(Optional<String> tableName, Optional<StreamName> startAfter, int limit) {
        Predicate<StreamName> wanted =
                name -> tableName.isEmpty() || tableName.get().equals(name.tableName());
        List<StreamName> names =
                startAfter
                        .map(after -> streams.tailMap(after, false))
                        .orElse(streams)
                        .keySet()
                        .stream()
                        .filter(wanted)
                        .toList();
        boolean more = names.size() > limit;
        return new AdminResponse.StreamNames(more ? names.subList(0, limit) : names, more);
    }

    ToReadChanges read(PartitionDescriptor of, ReadChanges request, boolean exact) {
        waitsForUnresponsiveNodes = exact;
        LonePartition partition = partitions.get(of.groupId());
        if (partition == null) {
            throw new AssertionError("no partition " + of);
        }
        ToReadChanges answer = (ToReadChanges) partition.call(request);
        return hidesLosses && answer instanceof PartitionResponse.ChangesRead page
                ? new PartitionResponse.ChangesRead(
                        page.changes(),
                        Math.max(page.readToLsn(), page.missingToLsn()),
                        0,
                        page.withheldBytes())
                : answer;
    }

    /** Returns the end of each partition's log, by its group. */
    public Map<Long, Long> lastLsns() {
        Map<Long, Long> lsns = new TreeMap<>();
        partitions.forEach((group, partition) -> lsns.put(group, partition.lastLsn()));
        return lsns;
    }

    /** Later changes are so much younger. */
    public void pass(long millis) {
        partitions.values().forEach(partition -> partition.nowMillis += millis);
    }

    /** All partitions have their logs on disk only. */
    void forget() {
        partitions.values().forEach(LonePartition::forget);
    }

    /** Loses what the logs of all partitions have. */
    public void trim() {
        partitions.values().forEach(LonePartition::trim);
    }
}
