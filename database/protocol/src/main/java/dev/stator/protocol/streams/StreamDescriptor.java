package dev.stator.protocol.streams;

import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The stream of an existing or deleted table.
 *
 * @param table has the partitions of the stream's shards, or {@linkplain #narrowedTo some of them}
 * @param stream its settings at creation; no longer enabled once it is disabled or the table is
 *     deleted
 * @param createdAtMillis since 1970
 * @param bounds the shards of each partition, in the order of the partitions; empty until all of
 *     them know the stream
 */
public record StreamDescriptor(
        TableDescriptor table,
        TableSettings.Stream stream,
        long createdAtMillis,
        List<StreamShardSequence> bounds) {
    /** A partition, and its shards. */
    public record Part(PartitionDescriptor partition, StreamShardSequence shards) {}

    public StreamDescriptor {
        bounds = List.copyOf(bounds);
        if (!bounds.isEmpty() && bounds.size() != table.partitions().size()) {
            throw new IllegalArgumentException("partitions and their shards do not match");
        }
    }

    /** Returns a partition with its shards, or empty if the table has no such partition. */
    public Optional<Part> find(long groupId) {
        for (int i = 0; i < bounds.size(); i++) {
            PartitionDescriptor partition = table.partitions().get(i);
            if (partition.groupId() == groupId) {
                return Optional.of(new Part(partition, bounds.get(i)));
            }
        }
        return Optional.empty();
    }

    public List<StreamShard> shards() {
        List<StreamShard> shards = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i++) {
            PartitionDescriptor partition = table.partitions().get(i);
            shards.addAll(bounds.get(i).shardsOf(partition));
        }
        return shards;
    }

    /**
     * Returns this stream with only the partitions of the chosen shards, and one more that shows
     * whether any shard is open.
     */
    public StreamDescriptor narrowedTo(StreamShardChoice choice) {
        SortedSet<Integer> kept =
                switch (choice) {
                    case StreamShardChoice.OfGroup(long groupId) -> positionsOf(groupId);
                    case StreamShardChoice.First first -> positionsOf(first);
                };
        if (!bounds.isEmpty()) {
            kept.add(
                    IntStream.range(0, bounds.size())
                            .filter(i -> bounds.get(i).isOpen())
                            .findFirst()
                            .orElse(0));
        }
        return new StreamDescriptor(
                table.header().withPartitions(kept.stream().map(table.partitions()::get).toList()),
                stream,
                createdAtMillis,
                kept.stream().map(bounds::get).toList());
    }

    private SortedSet<Integer> positionsOf(long groupId) {
        SortedSet<Integer> positions = new TreeSet<>();
        for (int i = 0; i < bounds.size(); i++) {
            if (StreamShardName.inId(table.partitions().get(i).groupId())
                    == StreamShardName.inId(groupId)) {
                positions.add(i);
            }
        }
        return positions;
    }

    private SortedSet<Integer> positionsOf(StreamShardChoice.First choice) {
        NavigableMap<StreamShardName, Integer> first = new TreeMap<>(StreamShardName.ORDER);
        for (int i = 0; i < bounds.size(); i++) {
            for (StreamShard shard : bounds.get(i).shardsOf(table.partitions().get(i))) {
                if (isAmong(choice, shard)) {
                    first.put(shard.name(), i);
                }
                if (first.size() > choice.count()) {
                    first.pollLastEntry();
                }
            }
        }
        return new TreeSet<>(first.values());
    }

    private static boolean isAmong(StreamShardChoice.First choice, StreamShard shard) {
        boolean isBehind =
                choice.after()
                        .map(after -> StreamShardName.ORDER.compare(shard.name(), after) > 0)
                        .orElse(true);
        boolean isChild =
                choice.parent()
                        .map(wanted ->
                                shard.parent()
                                        .filter(parent ->
                                                StreamShardName.ORDER.compare(parent, wanted) == 0)
                                        .isPresent())
                        .orElse(true);
        return isBehind && isChild;
    }

    /** Whether every partition has the one shard that it began with. */
    public boolean hasOnlyFirstShard() {
        return bounds.stream().allMatch(sequence -> sequence.hasOnlyFirstShard(createdAtMillis));
    }
}
