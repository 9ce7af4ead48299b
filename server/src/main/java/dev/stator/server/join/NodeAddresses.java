package dev.stator.server.join;

import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.NodeList;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the addresses of other nodes in the configuration and in the cluster's list of nodes.
 * Either source may be out of date.
 */
public record NodeAddresses(NodeConfig config) {
    List<Endpoint> of(ClusterNode node) {
        Optional<Endpoint> configured =
                config.nodes().stream()
                        .filter(other -> other.name().equals(node.name()))
                        .map(dev.stator.server.config.NodeEntry::rpc)
                        .findFirst();
        Optional<Endpoint> told =
                node.rpc().isEmpty() ? Optional.empty() : Optional.of(Endpoint.parse(node.rpc()));
        return Stream.concat(configured.stream(), told.stream()).distinct().toList();
    }

    /** Returns the known addresses of all other nodes. Host names are not resolved yet. */
    public Map<NodeId, List<InetSocketAddress>> others(NodeList nodes, NodeId self) {
        Map<NodeId, List<InetSocketAddress>> others = new LinkedHashMap<>();
        for (ClusterNode node : nodes.nodes()) {
            List<InetSocketAddress> addresses =
                    of(node).stream()
                            .map(at -> InetSocketAddress.createUnresolved(at.host(), at.port()))
                            .toList();
            if (!node.node().equals(self) && !addresses.isEmpty()) {
                others.put(node.node(), addresses);
            }
        }
        return others;
    }
}
