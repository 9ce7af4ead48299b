package dev.stator.server.node;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.NodeUsage;
import dev.stator.model.table.TableDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.runtime.GroupChanges;
import dev.stator.storage.changelog.ChangeLogStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state of a node at one moment, for metrics and health checks.
 *
 * @param tables the tables that the node's MemDS knows; those with a time to live have their
 *     partitions
 */
public record NodeStatus(
        String name,
        List<ReplicaStatus> replicas,
        List<TableDescriptor> tables,
        long memDsQuestions,
        ChangeLogStatus changes,
        long backlogBytes,
        long snapshotBytes,
        Membership member) {
    /** The state of the node as a whole, apart from its replicas. */
    public record Membership(
            NodeId id, NodeUsage usage, GroupChanges changes, boolean hasReplacedDisk) {}

    public Set<GroupId> groups() {
        return replicas.stream().map(ReplicaStatus::group).collect(Collectors.toSet());
    }

    /** Returns whether a table has a time to live enabled. */
    public static boolean expiresItems(TableDescriptor table) {
        var timeToLive = table.settings().timeToLive();
        return timeToLive != null && timeToLive.enabled();
    }

    /** Returns how many of the replicas pass the test. */
    public long count(Predicate<ReplicaStatus> test) {
        return replicas.stream().filter(test).count();
    }
}
