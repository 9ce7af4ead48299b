package dev.stator.controlplane.autoadmin.reports;

import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;

/**
 * The capacity of the nodes, and how much of it tables have provisioned. All figures are read units
 * a second, of which a write unit counts as three. See {@link ProvisionedShare}.
 */
public record Provisioning(
        ToLongFunction<NodeId> capacity,
        ToLongFunction<NodeId> onNode,
        ToLongBiFunction<GroupId, NodeId> onReplica) {
    /** Nothing counts as provisioned, as while throttling is off. */
    public static final Provisioning NONE =
            new Provisioning(_ -> Long.MAX_VALUE, _ -> 0, (_, _) -> 0);

    public boolean isCounted() {
        return !equals(NONE);
    }

    /** Returns the units that are left on a node; negative if more than all are provisioned. */
    public long freeUnits(NodeId node) {
        return capacity.applyAsLong(node) - onNode.applyAsLong(node);
    }

    /** Returns the provisioned part of a node's capacity, with some more units. */
    public double fraction(NodeId node, long addedUnits) {
        return (double) (onNode.applyAsLong(node) + addedUnits) / capacity.applyAsLong(node);
    }

    public long units(GroupId group, NodeId member) {
        return onReplica.applyAsLong(group, member);
    }

    /** Returns whether a node can take replicas with this many units. Any can take none. */
    public boolean fits(NodeId node, long units) {
        return units == 0 || units <= freeUnits(node);
    }
}
