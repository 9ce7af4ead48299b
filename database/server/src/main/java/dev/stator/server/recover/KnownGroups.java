package dev.stator.server.recover;

import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The groups that the WALs, the stores and the tables' records name, by table. */
final class KnownGroups {
    private final List<StoppedNode> nodes;
    private final Map<GroupId, KnownGroup> byId = new HashMap<>();
    private final SortedMap<Long, List<KnownGroup>> byTable = new TreeMap<>();

    KnownGroups(List<StoppedNode> nodes) {
        this.nodes = nodes;
        add(new ReplicaDescriptor(GroupId.SYSTEM, SystemItems.TABLE, KeyRange.ALL, List.of()));
        for (StoppedNode node : nodes) {
            node.logs().forEach(log -> log.descriptor().ifPresent(this::add));
        }
    }

    /** Adds the partitions that a table's record names. */
    void add(TableDescriptor table) {
        for (PartitionDescriptor partition : table.partitions()) {
            add(
                    new ReplicaDescriptor(
                            new GroupId(partition.groupId()),
                            table.id().value(),
                            partition.range(),
                            Members.of(partition),
                            table.schema().local()));
        }
    }

    private KnownGroup add(ReplicaDescriptor descriptor) {
        KnownGroup known = byId.get(descriptor.group());
        if (known != null) {
            known.mergeDescriptor(descriptor);
            return known;
        }
        KnownGroup group = new KnownGroup(descriptor, nodes);
        byId.put(descriptor.group(), group);
        byTable.computeIfAbsent(descriptor.tableId(), _ -> new ArrayList<>()).add(group);
        group.forEachChild((child, lsn) -> add(child).setSplitLsn(lsn));
        return group;
    }

    /** Returns the ids of the tables and global indexes of which a directory has a replica. */
    List<Long> presentTables() {
        return byTable.entrySet().stream()
                .filter(table -> table.getValue().stream().anyMatch(KnownGroup::isPresent))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Divides a table's key space at the bounds of its groups, and returns the key spans in order.
     */
    List<KeySpan> keySpansOf(long tableId) {
        List<KnownGroup> groups = new ArrayList<>(byTable.getOrDefault(tableId, List.of()));
        groups.sort(Comparator.comparing(group -> group.origin().range().from()));
        NavigableSet<PlacementKey> bounds = new TreeSet<>(List.of(PlacementKey.FIRST));
        for (KnownGroup group : groups) {
            bounds.add(group.origin().range().from());
            Optional.ofNullable(group.origin().range().to()).ifPresent(bounds::add);
        }
        List<StoppedNode.Store> stores =
                nodes.stream().flatMap(it -> it.stores().stream()).toList();
        List<KeySpan> keySpans = new ArrayList<>();
        for (PlacementKey from : bounds) {
            KeyRange range = new KeyRange(from, bounds.higher(from));
            List<KnownGroup> lineage =
                    groups.stream().filter(it -> it.origin().range().contains(range)).toList();
            keySpans.add(new KeySpan(tableId, range, lineage, stores));
        }
        return keySpans;
    }
}
