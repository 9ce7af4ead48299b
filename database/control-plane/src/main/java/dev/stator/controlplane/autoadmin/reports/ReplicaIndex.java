package dev.stator.controlplane.autoadmin.reports;

import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The groups of all tables, by identifier and by the nodes that have their replicas. It follows
 * each change of a record or a route, so that no query about one node reads all groups.
 */
public final class ReplicaIndex {
    /** An identifier below that of every group. */
    public static final GroupId START = new GroupId(0);

    /**
     * A group of a table or of one of its indexes.
     *
     * @param route null as long as no leader has reported
     */
    public record Group(
            GroupId id,
            TableId table,
            PartitionDescriptor partition,
            ProvisionedShare share,
            @Nullable GroupRoute route) {
        /** Returns the members that the leader has reported, or else those of the record. */
        public List<Member> members() {
            return route == null ? Members.of(partition) : route.members();
        }

        /** Returns the provisioned units that count for a member. */
        public long provisionedOn(NodeId member) {
            List<Member> members = members();
            return members.contains(new Member(member, Member.Role.STORAGE))
                    ? share.units(members.getFirst().node().equals(member))
                    : 0;
        }
    }

    private final KnownReports<GroupRoute> routes;
    private final Consumer<Group> changed;
    private final GroupMap<Group> groups = new GroupMap<>();
    private final GroupSet all = new GroupSet();
    private final GroupSet unreported = new GroupSet();

    /** None of these four maps is iterated. */
    private final Map<TableId, TableDescriptor> tables = new HashMap<>();

    private final Map<NodeId, GroupSet> byNode = new HashMap<>();
    private final Map<NodeId, Integer> leads = new HashMap<>();
    private final Map<NodeId, Long> provisioned = new HashMap<>();

    /**
     * @param changed gets each group that is new, or has another record or route
     */
    public ReplicaIndex(KnownReports<GroupRoute> routes, Consumer<Group> changed) {
        this.routes = routes;
        this.changed = changed;
    }

    public void put(TableDescriptor table) {
        TableDescriptor before = tables.put(table.id(), table);
        if (before != null) {
            Map<TableId, List<PartitionDescriptor>> gone = before.partitionsByOwner();
            gone.keySet().removeAll(table.partitionsByOwner().keySet());
            gone.values().forEach(this::removeAll);
        }
        put(table.id(), table.partitions(), table.settings().billing().throughput());
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            put(table.id(), index.placement().partitions(), index.throughput());
        }
    }

    private void put(TableId table, List<PartitionDescriptor> partitions, Throughput throughput) {
        for (PartitionDescriptor partition : partitions) {
            GroupId id = new GroupId(partition.groupId());
            ProvisionedShare share = ProvisionedShare.of(throughput, partition.range());
            Group known = groups.get(id);
            if (known == null) {
                add(new Group(id, table, partition, share, routes.find(id).orElse(null)));
            } else if (!known.partition.equals(partition) || !known.share.equals(share)) {
                uncount(known);
                add(new Group(known.id, known.table, partition, share, known.route));
            }
        }
    }

    public void remove(TableId table) {
        TableDescriptor before = tables.remove(table);
        if (before != null) {
            removeAll(before.allPartitions());
        }
    }

    /** Called when a group has a new leader or new members. */
    public void reported(GroupId id) {
        find(id).ifPresent(known -> {
            uncount(known);
            add(
                    new Group(
                            known.id,
                            known.table,
                            known.partition,
                            known.share,
                            routes.find(id).orElse(null)));
        });
    }

    private void removeAll(List<PartitionDescriptor> partitions) {
        for (PartitionDescriptor partition : partitions) {
            GroupId id = new GroupId(partition.groupId());
            uncount(Objects.requireNonNull(groups.get(id)));
            groups.remove(id);
            all.remove(id);
        }
    }

    private void add(Group group) {
        groups.put(group.id, group);
        all.add(group.id);
        countProvisioned(group, 1);
        for (Member member : group.members()) {
            byNode.computeIfAbsent(member.node(), _ -> new GroupSet()).add(group.id);
        }
        if (group.route != null) {
            leads.merge(group.route.leader(), 1, Integer::sum);
        } else {
            unreported.add(group.id);
        }
        changed.accept(group);
    }

    private void countProvisioned(Group group, int sign) {
        if (!group.share.equals(ProvisionedShare.NONE)) {
            for (Member member : group.members()) {
                provisioned.merge(
                        member.node(), sign * group.provisionedOn(member.node()), Long::sum);
            }
        }
    }

    private void uncount(Group group) {
        countProvisioned(group, -1);
        group.members()
                .forEach(member ->
                        Objects.requireNonNull(byNode.get(member.node())).remove(group.id));
        if (group.route != null) {
            leads.merge(group.route.leader(), -1, Integer::sum);
        } else {
            unreported.remove(group.id);
        }
    }

    public Optional<Group> find(GroupId id) {
        return Optional.ofNullable(groups.get(id));
    }

    /** Returns a view of all groups. */
    public GroupSet all() {
        return all;
    }

    /** Returns a view of the groups of which the node is a member. */
    public GroupSet on(NodeId node) {
        return Objects.requireNonNullElseGet(byNode.get(node), GroupSet::new);
    }

    /** Returns whether the leaders of all groups below this one have reported. */
    public boolean areReportedBelow(GroupId group) {
        GroupId first = unreported.higher(START);
        return first == null || first.compareTo(group) >= 0;
    }

    public int ledBy(NodeId node) {
        return leads.getOrDefault(node, 0);
    }

    /** Returns the sum of {@link Group#provisionedOn}. */
    public long provisionedOn(NodeId node) {
        return provisioned.getOrDefault(node, 0L);
    }
}
