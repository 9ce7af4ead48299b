package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message.HostReplica;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Asks nodes to host replicas until they confirm it. */
final class ReplicaCreator {
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    static final long BACKGROUND_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long the workflow waits for the last replicas of groups with a quorum, if their nodes are
     * up.
     */
    static final long WAIT_FOR_ALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AdminContext context;
    private final SortedMap<GroupId, ReplicaDescriptor> groups = new TreeMap<>();
    private final SortedSet<GroupReplica> wanted = new TreeSet<>();
    private final SortedSet<GroupReplica> missing = new TreeSet<>();
    private final long beganNanos;
    private long askAtNanos;

    ReplicaCreator(AdminContext context) {
        this.context = context;
        this.beganNanos = context.nowNanos();
        this.askAtNanos = beganNanos;
    }

    /** Adds the partitions of a table. All their replicas count as missing. */
    void addTable(TableDescriptor table) {
        add(table.id(), table.partitions(), table.schema().local());
    }

    /** Adds the partitions of a global secondary index. All their replicas count as missing. */
    void addIndex(SecondaryIndex.Placement index) {
        add(index.id(), index.partitions(), Optional.empty());
    }

    private void add(
            TableId id, List<PartitionDescriptor> partitions, Optional<TableSchema> localSchema) {
        for (PartitionDescriptor partition : partitions) {
            GroupId group = new GroupId(partition.groupId());
            List<Member> members = Members.of(partition);
            groups.put(
                    group,
                    new ReplicaDescriptor(
                            group, id.value(), partition.range(), members, localSchema));
            for (Member member : members) {
                wanted.add(new GroupReplica(group, member.node()));
                missing.add(new GroupReplica(group, member.node()));
            }
        }
    }

    /** Restricts the missing replicas to these. */
    void onlyMissing(List<GroupReplica> replicas) {
        wanted.clear();
        wanted.addAll(replicas);
        missing.clear();
        missing.addAll(replicas);
    }

    /** Returns whether all these replicas were missing when the hosting began. */
    boolean wants(List<GroupReplica> replicas) {
        return wanted.containsAll(replicas);
    }

    /** Returns those of the replicas that no node has confirmed since the hosting began. */
    List<GroupReplica> notHosted(List<GroupReplica> replicas) {
        return replicas.stream()
                .filter(replica -> !wanted.contains(replica) || missing.contains(replica))
                .toList();
    }

    Set<GroupId> groups() {
        return groups.keySet();
    }

    List<GroupReplica> missing() {
        return new ArrayList<>(missing);
    }

    void hosted(GroupReplica replica) {
        missing.remove(replica);
    }

    void ask(boolean urgent) {
        if (askAtNanos - context.nowNanos() > 0) {
            return;
        }
        askAtNanos = context.nowNanos() + (urgent ? RETRY_NANOS : BACKGROUND_RETRY_NANOS);
        for (GroupReplica replica : missing) {
            ReplicaDescriptor descriptor = groups.get(replica.group());
            if (descriptor != null) {
                context.send(
                        Address.storage(replica.node()),
                        new HostReplica(context.newCallId(), descriptor));
            }
        }
    }

    /**
     * Returns whether every group has a leader, and all its replicas or, after a while, a quorum.
     */
    boolean isEnough() {
        return areEnoughHosted() && haveAllLeaders();
    }

    private boolean areEnoughHosted() {
        boolean moreMayCome =
                missing.stream().anyMatch(replica -> !context.failures().isDown(replica.node()));
        if (moreMayCome && beganNanos + WAIT_FOR_ALL_NANOS - context.nowNanos() > 0) {
            return false;
        }
        for (ReplicaDescriptor group : groups.values()) {
            int hosted = 0;
            for (Member member : group.members()) {
                if (!missing.contains(new GroupReplica(group.group(), member.node()))) {
                    hosted++;
                }
            }
            if (hosted * 2 <= group.members().size()) {
                return false;
            }
        }
        return true;
    }

    private boolean haveAllLeaders() {
        for (GroupId group : groups.keySet()) {
            if (context.routes().find(group).isEmpty()) {
                return false;
            }
        }
        return true;
    }
}
