package dev.stator.core.operations.api;

import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.NodeUsage;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of the cluster.
 *
 * @param heardBy the node whose view this is, where the control plane was not asked
 */
public record NodesResponse(List<Node> nodes, Optional<String> heardBy) implements ApiResponse {
    public NodesResponse {
        nodes = List.copyOf(nodes);
    }

    /** What a node is doing. */
    public enum State {
        ACTIVE,
        /** It answers nothing. */
        AWAY,
        /** It loses its replicas to others. */
        DRAINING,
        /** It has none left, and can be shut down. */
        DRAINED
    }

    /**
     * A node.
     *
     * @param replicas that it has, or is to have
     * @param leads of so many groups
     * @param roles as operators write them
     * @param rack empty where none is declared
     * @param usage empty where it has not told it lately
     * @param answers whether it has answered during this request
     * @param counts as it has told them; empty where it has not
     */
    public record Node(
            String name,
            String zone,
            State state,
            int replicas,
            int leads,
            List<String> roles,
            String rack,
            Optional<NodeUsage> usage,
            boolean answers,
            Optional<AdminResponse.ReplicaCounts> counts) {
        public Node {
            roles = List.copyOf(roles);
        }
    }
}
