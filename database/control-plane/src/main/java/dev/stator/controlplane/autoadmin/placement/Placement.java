package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.controlplane.autoadmin.reports.ProvisionedShare;
import dev.stator.controlplane.autoadmin.reports.Provisioning;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the members of new groups: three nodes in three zones. The zones take turns, and so do
 * the racks of a zone and the nodes of a rack. The member that is listed first is the preferred
 * leader, so that the leaders of one table, and the first leaders of many small tables, are spread
 * in the same way.
 *
 * <p>While throttling is on, provisioned capacity comes before the turns: a partition goes to the
 * node of each zone that has the smallest part of its capacity provisioned.
 */
public final class Placement {
    public static final int REPLICAS = 3;

    /** The nodes of each zone, in the order in which they take turns. */
    private final List<List<ClusterNode>> zones;

    private final Provisioning provisioning;

    /** The units of the groups that this object has placed. Never iterated. */
    private final Map<NodeId, Long> placedUnits = new HashMap<>();

    private Placement(List<List<ClusterNode>> zones, Provisioning provisioning) {
        this.zones = zones;
        this.provisioning = provisioning;
    }

    /**
     * Returns a placement among the storage nodes. Drained nodes are left out if enough zones
     * remain. Within a zone only the fittest nodes get replicas: those that are up, not slow, and
     * under the least pressure.
     */
    public static Placement among(
            List<ClusterNode> nodes, Predicate<NodeId> isAvoided, FreeCapacity freeCapacity) {
        List<ClusterNode> storing = NodeList.with(NodeRole.STORAGE, nodes);
        List<ClusterNode> staying = storing.stream().filter(node -> !node.isDraining()).toList();
        boolean isEnough = by(ClusterNode::zone, staying).size() >= REPLICAS;
        Comparator<ClusterNode> fittestFirst =
                Comparator.<ClusterNode, Boolean>comparing(node -> isAvoided.test(node.node()))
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
        return new Placement(zones, freeCapacity.provisioning());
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

    /** Returns the members of a new group that has this share of its table's capacity. */
    public List<Member> members(long turn, ProvisionedShare share) {
        List<Member> inTurn = members(turn);
        if (!provisioning.isCounted() || share.equals(ProvisionedShare.NONE)) {
            return inTurn;
        }
        Comparator<NodeId> emptiestFirst =
                Comparator.comparingDouble(node ->
                        provisioning.fraction(
                                node, placedUnits.getOrDefault(node, 0L) + share.units(true)));
        List<NodeId> nodes = new ArrayList<>();
        for (int i = 0; i < inTurn.size(); i++) {
            List<ClusterNode> zone = zones.get(Math.floorMod(turn + i, zones.size()));
            nodes.add(
                    Stream.concat(
                                    Stream.of(inTurn.get(i).node()),
                                    zone.stream().map(ClusterNode::node))
                            .min(emptiestFirst)
                            .orElseThrow());
        }
        nodes.sort(emptiestFirst);
        nodes.forEach(node ->
                placedUnits.merge(node, share.units(node.equals(nodes.getFirst())), Long::sum));
        return nodes.stream().map(node -> new Member(node, Member.Role.STORAGE)).toList();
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
