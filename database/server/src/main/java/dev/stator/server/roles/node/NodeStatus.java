package dev.stator.server.roles.node;

import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.roles.runtime.GroupChanges;
import dev.stator.storageengine.changelog.ChangeLogStatus;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A snapshot of a node's state, for metrics and health checks. */
public record NodeStatus(
        String name,
        List<ReplicaStatus> replicas,
        long memDsLookups,
        ChangeLogStatus changes,
        long backlogBytes,
        long snapshotBytes,
        MemberStatus member) {
    /** The state of the node as a whole, apart from its replicas. */
    public record MemberStatus(
            NodeId id, NodeUsage usage, GroupChanges changes, boolean hasReplacedDisk) {}

    public Set<GroupId> groups() {
        return replicas.stream().map(ReplicaStatus::group).collect(Collectors.toSet());
    }

    /** Returns how many of the replicas pass the test. */
    public long count(Predicate<ReplicaStatus> test) {
        return replicas.stream().filter(test).count();
    }
}
