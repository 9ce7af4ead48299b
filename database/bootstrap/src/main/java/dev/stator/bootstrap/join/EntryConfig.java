package dev.stator.bootstrap.join;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a node's configuration that decides how it enters a cluster.
 *
 * @param nodes all configured nodes in their order, including this one
 * @param directory the path of the data directory, for messages
 */
public record EntryConfig(Node self, List<Node> nodes, String directory, Flags flags) {
    public EntryConfig {
        nodes = List.copyOf(nodes);
    }

    /**
     * A configured node.
     *
     * @param rpc the address at which other nodes reach it
     * @param rack empty if none is declared
     */
    public record Node(String name, String zone, String rpc, NodeRoles roles, String rack) {}

    /** The flags {@code --join}, {@code --new-zone} and {@code --disk-replaced}. */
    public record Flags(boolean join, boolean newZone, boolean diskReplaced) {}

    String name() {
        return self.name();
    }

    List<Node> others() {
        return nodes.stream().filter(node -> !node.name().equals(name())).toList();
    }

    /**
     * Returns this node's entry for the list of nodes. The rack is added later, if the feature
     * level allows it.
     */
    public ClusterNode entryOf(NodeId identity) {
        return new ClusterNode(identity, self.zone(), name(), self.rpc(), false, self.roles());
    }

    /** Returns a node's configured address, and then its listed one. Either may be out of date. */
    public List<String> addressesOf(ClusterNode listed) {
        return Stream.concat(
                        nodes.stream()
                                .filter(node -> node.name().equals(listed.name()))
                                .map(Node::rpc),
                        Stream.of(listed.rpc()).filter(rpc -> !rpc.isEmpty()))
                .distinct()
                .toList();
    }
}
