package dev.stator.core.operations.api;

import dev.stator.core.wire.NodeUsage;
import java.util.List;
import java.util.Optional;

/** The nodes of the cluster. */
public record NodesResponse(List<Node> nodes) implements ApiResponse {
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
     * @param replicas that it has
     * @param leads of so many groups
     * @param roles as operators write them
     * @param rack empty where none is declared
     * @param usage empty where it has not told it lately
     */
    public record Node(
            String name,
            String zone,
            State state,
            int replicas,
            int leads,
            List<String> roles,
            String rack,
            Optional<NodeUsage> usage) {
        public Node {
            roles = List.copyOf(roles);
        }
    }
}
