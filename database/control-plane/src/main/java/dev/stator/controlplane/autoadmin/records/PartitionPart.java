package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.streams.StreamShardSequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All that a table's record says about one partition.
 *
 * @param owner the table, or one of its global secondary indexes
 * @param shards the partition's stream shards, by the position of their stream in the record
 */
record PartitionPart(
        TableId owner,
        PartitionDescriptor partition,
        SortedMap<Integer, StreamShardSequence> shards) {
    /** Returns the parts of a record in the order of their groups, so a new one is usually last. */
    static List<PartitionPart> allOf(TableRecord record) {
        List<PartitionPart> all = new ArrayList<>();
        record.table()
                .partitionsByOwner()
                .forEach((owner, partitions) -> {
                    List<StreamRecord> streams =
                            owner.equals(record.id()) ? record.streams() : List.of();
                    for (int i = 0; i < partitions.size(); i++) {
                        all.add(new PartitionPart(owner, partitions.get(i), shardsAt(i, streams)));
                    }
                });
        all.sort(Comparator.comparingLong(PartitionPart::group));
        return all;
    }

    private static SortedMap<Integer, StreamShardSequence> shardsAt(
            int position, List<StreamRecord> streams) {
        if (streams.isEmpty()) {
            return Collections.emptySortedMap();
        }
        SortedMap<Integer, StreamShardSequence> shards = new TreeMap<>();
        for (int stream = 0; stream < streams.size(); stream++) {
            List<StreamShardSequence> bounds = streams.get(stream).bounds();
            if (!bounds.isEmpty()) {
                shards.put(stream, bounds.get(position));
            }
        }
        return shards;
    }

    /** Reverses {@link #allOf}: returns the whole record, given its table header and its parts. */
    static TableRecord joined(TableRecord header, List<PartitionPart> all) {
        Map<TableId, List<PartitionPart>> byOwner =
                all.stream()
                        .sorted(Comparator.comparing(part -> part.partition().range().from()))
                        .collect(Collectors.groupingBy(PartitionPart::owner));
        TableDescriptor table =
                header.table()
                        .withPartitions(owner ->
                                byOwner.getOrDefault(owner, List.of()).stream()
                                        .map(PartitionPart::partition)
                                        .toList());
        List<StreamRecord> streams = new ArrayList<>();
        for (StreamRecord stream : header.streams()) {
            int position = streams.size();
            streams.add(
                    stream.with(
                            byOwner.getOrDefault(header.id(), List.of()).stream()
                                    .map(part -> part.shards().get(position))
                                    .filter(Objects::nonNull)
                                    .toList()));
        }
        return header.withParts(table, streams);
    }

    long group() {
        return partition.groupId();
    }
}
