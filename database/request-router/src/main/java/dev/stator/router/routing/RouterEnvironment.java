package dev.stator.router.routing;

import dev.stator.model.admin.MonitorCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A router's address, and its view of the cluster.
 *
 * @param nodes all nodes of the cluster
 * @param region whose ARNs every caller may use, whatever region the caller names
 * @param inOneProcess whether the router and all nodes share a process, so that no node is nearer
 *     than another
 * @param tableChanges counts the table changes that this process's MemDS nodes have seen. Each
 *     change invalidates the router's cached tables
 * @param throttling supplies the throttling that is in force
 * @param featureLevel supplies the feature level that is in force
 * @param speeds supplies the nodes that are slow
 */
public record RouterEnvironment(
        Address address,
        List<ClusterNode> nodes,
        String region,
        boolean inOneProcess,
        LongSupplier tableChanges,
        Supplier<Throttling> throttling,
        IntSupplier featureLevel,
        Supplier<NodeSpeeds> speeds) {
    public RouterEnvironment {
        nodes = nodesFrom(address, nodes);
    }

    /** Creates an environment in which no node is slow. */
    public RouterEnvironment(
            Address address,
            List<ClusterNode> nodes,
            String region,
            boolean inOneProcess,
            LongSupplier tableChanges,
            Supplier<Throttling> throttling,
            IntSupplier featureLevel) {
        this(
                address,
                nodes,
                region,
                inOneProcess,
                tableChanges,
                throttling,
                featureLevel,
                () -> NodeSpeeds.ALL_FAST);
    }

    /**
     * Creates the environment of a router in a multi-process cluster, without a MemDS node in its
     * own process.
     */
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

    /** Returns a copy with these nodes, which must include the router's own. */
    RouterEnvironment withNodes(List<ClusterNode> present) {
        return new RouterEnvironment(
                address,
                present,
                region,
                inOneProcess,
                tableChanges,
                throttling,
                featureLevel,
                speeds);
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

    /** Orders the nodes: the router's own first, then those of its zone, then the others. */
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

    /**
     * Returns the nodes that get a request; an empty name asks all for their diagnostics. The nodes
     * of one process share a monitor.
     */
    List<ClusterNode> recipientsOf(AdminRequest.ToEachNode request) {
        if (inOneProcess && request instanceof AdminRequest.ToEachMonitor) {
            return nodes.subList(0, 1);
        }
        return switch (request) {
            case AdminRequest.ForwardedToMonitor(MonitorCall.DescribeDiagnostics requested)
                    when !requested.nodeName().isEmpty() ->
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
