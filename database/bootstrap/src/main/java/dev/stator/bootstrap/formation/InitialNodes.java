package dev.stator.bootstrap.formation;

import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks and orders the initial nodes of a new cluster. */
final class InitialNodes {
    /** Each member of a replication group needs a zone of its own. */
    private static final int ZONES_MIN = 3;

    private InitialNodes() {}

    /**
     * Returns why the nodes cannot form a cluster, or empty if they can. Both maps are keyed by
     * node name.
     */
    static Optional<String> refusal(Map<String, String> zones, Map<String, NodeRoles> roles) {
        List<NodeRole> missing = NodeRoles.missingAmong(roles.values());
        if (!missing.isEmpty()) {
            return Optional.of(
                    "the cluster cannot form: no node has the role %s"
                            .formatted(new NodeRoles(missing)));
        }
        Set<String> storing = new LinkedHashSet<>();
        roles.forEach((name, its) -> {
            if (its.has(NodeRole.STORAGE)) {
                storing.add(zones.getOrDefault(name, ""));
            }
        });
        return storing.size() >= ZONES_MIN
                ? Optional.empty()
                : Optional.of(
                        "the cluster cannot form: nodes with the role storage are in %d zones (%s), and a table needs %d"
                                .formatted(storing.size(), String.join(", ", storing), ZONES_MIN));
    }

    /**
     * Moves the first storage node of each zone to the front. The first three nodes form the system
     * group.
     */
    static List<InitialCluster.InitialNode> ordered(List<InitialCluster.InitialNode> members) {
        List<InitialCluster.InitialNode> first = new ArrayList<>();
        Set<String> zones = new LinkedHashSet<>();
        for (InitialCluster.InitialNode member : members) {
            if (member.roles().has(NodeRole.STORAGE) && zones.add(member.zone())) {
                first.add(member);
            }
        }
        List<InitialCluster.InitialNode> ordered = new ArrayList<>(first);
        members.stream().filter(member -> !first.contains(member)).forEach(ordered::add);
        return ordered;
    }
}
