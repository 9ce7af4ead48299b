package dev.stator.bootstrap.formation;

import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the nodes of a new cluster have to be, together. */
final class InitialNodes {
    /** As many members as a replication group has, each in a zone of its own. */
    private static final int ZONES_MIN = 3;

    private InitialNodes() {}

    /**
     * Why nodes cannot be a cluster; empty where they can.
     *
     * @param zones by name
     * @param roles by name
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
     * Those that begin the system group, which are the first three that store items, in zones of
     * their own; then the others.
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
