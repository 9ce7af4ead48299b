package dev.stator.router.routing;

import dev.stator.model.admin.MonitorCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where a router runs, and among whom.
 *
 * @param address of this router
 * @param nodes all nodes of the cluster
 * @param region whose ARNs every caller may use, whatever region the caller names
 * @param inOneProcess whether the router and all nodes are, so that no node is nearer than another
 * @param tableChanges how often MemDS nodes of this process have learnt of a change of any table;
 *     what the router was told before the last one it asks anew
 * @param throttling supplies the throttling that is in force
 * @param featureLevel supplies the feature level that is in force
 */
public record RouterEnvironment(
        Address address,
        List<ClusterNode> nodes,
        String region,
        boolean inOneProcess,
        LongSupplier tableChanges,
        Supplier<Throttling> throttling,
        IntSupplier featureLevel) {
    public RouterEnvironment {
        nodes = nodesFrom(address, nodes);
    }

    /** In a cluster of several processes, without MemDS nodes in this one. */
    public RouterEnvironment(Address address, List<ClusterNode> nodes, String region) {
        this(
                address,
                nodes,
                region,
                false,
                () -> 0,
                () -> Throttling.OFF,
                () -> FeatureLevel.HIGHEST);
    }

    /** The same where the cluster has these nodes, its own among them. */
    RouterEnvironment withNodes(List<ClusterNode> present) {
        return new RouterEnvironment(
                address, present, region, inOneProcess, tableChanges, throttling, featureLevel);
    }

    /**
     * The MemDS nodes in the order in which this router asks them: that of its own node, those of
     * its zone, the others. Each router begins with another one of a zone, so that these share the
     * load.
     */
    List<NodeId> memDsNodes() {
        ClusterNode own = nodes.getFirst();
        List<ClusterNode> near = new ArrayList<>();
        List<ClusterNode> far = new ArrayList<>();
        for (ClusterNode node : NodeList.with(NodeRole.MEMDS, nodes)) {
            if (!node.equals(own)) {
                (node.zone().equals(own.zone()) ? near : far).add(node);
            }
        }
        int rotation = Long.hashCode(own.node().low()) + address.instance();
        Collections.rotate(near, rotation);
        Collections.rotate(far, rotation);
        return Stream.of(own.has(NodeRole.MEMDS) ? List.of(own) : List.<ClusterNode>of(), near, far)
                .flatMap(List::stream)
                .map(ClusterNode::node)
                .toList();
    }

    /** Its own node first, then those of its zone, then the others. */
    private static List<ClusterNode> nodesFrom(Address address, List<ClusterNode> nodes) {
        ClusterNode own = find(address, nodes);
        List<ClusterNode> ordered = new ArrayList<>();
        ordered.add(own);
        for (ClusterNode node : nodes) {
            if (!node.equals(own) && node.zone().equals(own.zone())) {
                ordered.add(node);
            }
        }
        for (ClusterNode node : nodes) {
            if (!node.zone().equals(own.zone())) {
                ordered.add(node);
            }
        }
        return List.copyOf(ordered);
    }

    private static ClusterNode find(Address address, List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            if (node.node().equals(address.node())) {
                return node;
            }
        }
        throw new IllegalArgumentException("not of the cluster: " + address);
    }

    /** Returns the nodes that get a question. The nodes of one process share a watch. */
    List<ClusterNode> recipientsOf(AdminRequest.ToEachNode request) {
        if (inOneProcess && request instanceof AdminRequest.ToEachMonitor) {
            return nodes.subList(0, 1);
        }
        return switch (request) {
            case AdminRequest.ForwardedToMonitor(MonitorCall.DescribeDiagnostics requested) ->
                    only(requested.nodeName());
            case AdminRequest.ForwardedToMonitor(MonitorCall.DescribeNodeMetrics requested) ->
                    only(requested.nodeName());
            default -> nodes;
        };
    }

    /** The router's own node answers for a name that no node has. */
    private List<ClusterNode> only(String name) {
        return List.of(
                nodes.stream()
                        .filter(node -> node.name().equals(name))
                        .findFirst()
                        .orElse(nodes.getFirst()));
    }
}
