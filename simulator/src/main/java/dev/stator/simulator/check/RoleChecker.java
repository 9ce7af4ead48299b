package dev.stator.simulator.check;

import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that nodes hold only what their roles allow. A node without the storage role is sent no
 * items. One that also lacks the log role has no replica at all.
 *
 * <p>There is one exception. If a crash loses a replica's no-store position, a log that begins with
 * the group's first entry rebuilds its items.
 */
final class RoleChecker {
    private final Simulation simulation;
    private final Violations violations;

    /** The replicas that got their items from a complete log. */
    private final Set<ReplicaKey> intactByLog = new HashSet<>();

    private record ReplicaKey(NodeId node, GroupId group) {}

    RoleChecker(Simulation simulation, Violations violations) {
        this.simulation = simulation;
        this.violations = violations;
    }

    void check(SimulatedNode node, List<ReplicaStatus> replicas) {
        if (node.descriptor().has(NodeRole.STORAGE)) {
            return;
        }
        for (ReplicaStatus replica : replicas) {
            if (wasGivenItems(node, replica) || !node.descriptor().has(NodeRole.LOG)) {
                violations.add(
                        Property.ROLES,
                        "%s, which is %s, has a replica of group %s that %s"
                                .formatted(
                                        node.name(),
                                        node.descriptor().roles(),
                                        replica.group(),
                                        Descriptions.of(replica)));
            } else {
                simulation.happened(RareEvent.LOG_NODE_STOOD_IN);
            }
        }
    }

    private boolean wasGivenItems(SimulatedNode node, ReplicaStatus replica) {
        ReplicaKey key = new ReplicaKey(node.id(), replica.group());
        if (!replica.hasItems()) {
            intactByLog.remove(key);
        } else if (replica.baseLsn() == 0) {
            intactByLog.add(key);
        }
        return replica.hasItems() && !intactByLog.contains(key);
    }
}
