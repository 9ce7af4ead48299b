package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Chooses the members of new groups: three nodes in three zones. The zones take turns, and so do
 * the racks of a zone and the nodes of a rack. The member that is listed first is the preferred
 * leader, so that the leaders of one table, and the first leaders of many small tables, are spread
 * in the same way.
 */
public final class Placement {
    public static final int REPLICAS = 3;

    /** The nodes of each zone, in the order in which they take turns. */
    private final List<List<ClusterNode>> zones;

    private Placement(List<List<ClusterNode>> zones) {
        this.zones = zones;
    }

    /**
     * Returns a placement among the storage nodes. Drained nodes are left out if enough zones
     * remain. Within a zone only the fittest nodes get replicas: those that are up and under the
     * least pressure.
     */
    public static Placement among(
            List<ClusterNode> nodes, Predicate<NodeId> isDown, FreeCapacity freeCapacity) {
        List<ClusterNode> storing = NodeList.with(NodeRole.STORAGE, nodes);
        List<ClusterNode> staying = storing.stream().filter(node -> !node.isDraining()).toList();
        boolean isEnough = by(ClusterNode::zone, staying).size() >= REPLICAS;
        Comparator<ClusterNode> fittestFirst =
                Comparator.<ClusterNode, Boolean>comparing(node -> isDown.test(node.node()))
                        .thenComparing(node -> freeCapacity.pressure(node.node()));
        List<List<ClusterNode>> zones = new ArrayList<>();
        for (List<ClusterNode> zone : by(ClusterNode::zone, isEnough ? staying : storing)) {
            ClusterNode fittest = Collections.min(zone, fittestFirst);
            zones.add(
                    inTurn(
                            by(
                                    ClusterNode::rack,
                                    zone.stream()
                                            .filter(node ->
                                                    fittestFirst.compare(node, fittest) == 0)
                                            .toList())));
        }
        return new Placement(zones);
    }

    private static List<List<ClusterNode>> by(
            Function<ClusterNode, String> domainOf, List<ClusterNode> nodes) {
        TreeMap<String, List<ClusterNode>> domains = new TreeMap<>();
        for (ClusterNode node : nodes) {
            domains.computeIfAbsent(domainOf.apply(node), _ -> new ArrayList<>()).add(node);
        }
        return List.copyOf(domains.values());
    }

    /** Returns the first node of each rack, then the second of each, and so on. */
    private static List<ClusterNode> inTurn(List<List<ClusterNode>> racks) {
        List<ClusterNode> all = new ArrayList<>();
        int largest = racks.stream().mapToInt(List::size).max().orElse(0);
        for (int i = 0; i < largest; i++) {
            for (List<ClusterNode> rack : racks) {
                if (i < rack.size()) {
                    all.add(rack.get(i));
                }
            }
        }
        return all;
    }

    /** Returns the members of a new group. Consecutive turns give different members. */
    public List<Member> members(long turn) {
        Set<Member> members = new LinkedHashSet<>();
        for (long next = turn; next < turn + REPLICAS; next++) {
            List<ClusterNode> zone = zones.get(Math.floorMod(next, zones.size()));
            ClusterNode node = nodeOf(zone, turn);
            members.add(new Member(node.node(), Member.Role.STORAGE));
        }
        return List.copyOf(members);
    }

    /**
     * Returns the zone's node for a turn. It skips one node whenever the cycles of zones and nodes
     * restart together; otherwise some nodes would never be a preferred leader.
     */
    private ClusterNode nodeOf(List<ClusterNode> zone, long turn) {
        int cycle = zone.size() % zones.size() == 0 ? zone.size() : zone.size() * zones.size();
        return zone.get(Math.floorMod(turn + turn / cycle, zone.size()));
    }
}
