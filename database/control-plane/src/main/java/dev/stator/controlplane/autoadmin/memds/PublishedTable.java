package dev.stator.controlplane.autoadmin.memds;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A table as it is published to MemDS. Its partitions are ordered by their last change. So one
 * number says how much a node was sent, and a change of one partition sends only that partition.
 */
final class PublishedTable {
    /**
     * A chunk of the table's partitions.
     *
     * @param upTo the number of the last change in the chunk
     * @param isLast whether no partition has a later change
     */
    record NumberedChunk(TableChunk contents, long upTo, boolean isLast) {}

    private final KnownReports<GroupRoute> routes;
    private final NavigableMap<Long, OwnedPartition> byChange = new TreeMap<>();

    /** The number of each group's last change. The map is never iterated. */
    private final Map<Long, Long> changeOfGroup = new HashMap<>();

    private final IntSupplier level;
    private TableRecord record;
    private TableDescriptor withPolicyRevisions;

    PublishedTable(TableRecord record, KnownReports<GroupRoute> routes, IntSupplier level) {
        this.record = record;
        this.withPolicyRevisions = record.withPolicyRevisions();
        this.level = level;
        this.routes = routes;
    }

    TableRecord record() {
        return record;
    }

    /**
     * @param changes supplies a higher number with each call
     */
    void update(TableRecord changed, LongSupplier changes) {
        Map<TableId, List<PartitionDescriptor>> current = changed.table().partitionsByOwner();
        record.table()
                .partitionsByOwner()
                .forEach((owner, partitions) -> {
                    if (!current.containsKey(owner)) {
                        partitions.forEach(this::forget);
                    }
                });
        record = changed;
        withPolicyRevisions = changed.withPolicyRevisions();
        current.forEach((owner, partitions) -> {
            for (PartitionDescriptor partition : partitions) {
                OwnedPartition known =
                        byChange.get(changeOfGroup.getOrDefault(partition.groupId(), 0L));
                if (known == null || !known.partition().equals(partition)) {
                    forget(partition);
                    long change = changes.getAsLong();
                    byChange.put(change, new OwnedPartition(owner, partition));
                    changeOfGroup.put(partition.groupId(), change);
                }
            }
        });
    }

    private void forget(PartitionDescriptor partition) {
        Long change = changeOfGroup.remove(partition.groupId());
        if (change != null) {
            byChange.remove(change);
        }
    }

    /** Returns the table with all its partitions. */
    TableEntry withAllPartitions() {
        return entry(record.table(), routesOf(record.table().allPartitions().stream()));
    }

    TableEntry header() {
        boolean hasPolicies = level.getAsInt() >= FeatureLevel.POLICIES;
        return entry((hasPolicies ? withPolicyRevisions : record.table()).header(), List.of());
    }

    /**
     * Publishes a CREATING table as ACTIVE, since it is only published just before it becomes so.
     */
    private TableEntry entry(TableDescriptor table, List<GroupRoute> known) {
        boolean creating = table.status() == TableStatus.CREATING;
        return new TableEntry(
                creating ? table.withStatus(TableStatus.ACTIVE) : table, record.version(), known);
    }

    /** Returns the first partitions that changed after the given change number. */
    NumberedChunk chunk(long after, int partitionsMax) {
        List<OwnedPartition> partitions = new ArrayList<>();
        long upTo = after;
        for (Map.Entry<Long, OwnedPartition> change : byChange.tailMap(after, false).entrySet()) {
            if (partitions.size() == partitionsMax) {
                break;
            }
            partitions.add(change.getValue());
            upTo = change.getKey();
        }
        List<GroupRoute> known = routesOf(partitions.stream().map(OwnedPartition::partition));
        return new NumberedChunk(
                new TableChunk(record.id(), byChange.size(), partitions, known),
                upTo,
                byChange.higherKey(upTo) == null);
    }

    private List<GroupRoute> routesOf(Stream<PartitionDescriptor> partitions) {
        return partitions
                .flatMap(partition -> routes.find(new GroupId(partition.groupId())).stream())
                .toList();
    }
}
