package dev.stator.server.endpoint.http;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The nodes that clients may be told of: the routers with a published address that answer and are
 * not being drained. Any thread may use it.
 */
public final class PublishedNodes {
    /** A listing has at most this many nodes of each zone, and of all. */
    private static final int LISTED_OF_A_ZONE_MAX = 4;

    private static final int LISTED_MAX = 16;

    private final NodeId self;
    private final Predicate<NodeId> isUnresponsive;
    private final Map<NodeId, ClusterNode> byId = new HashMap<>();

    public PublishedNodes(NodeId self, List<ClusterNode> all, Predicate<NodeId> isUnresponsive) {
        this.self = self;
        this.isUnresponsive = isUnresponsive;
        for (ClusterNode node : all) {
            if (!node.clientUrl().isEmpty() && node.has(NodeRole.ROUTER) && !node.isDraining()) {
                byId.put(node.node(), node);
            }
        }
    }

    NodeId self() {
        return self;
    }

    Optional<ClusterNode> find(NodeId node) {
        return Optional.ofNullable(byId.get(node)).filter(this::answers);
    }

    private boolean answers(ClusterNode node) {
        return node.node().equals(self) || !isUnresponsive.test(node.node());
    }

    /** Returns all nodes of a small cluster, and a random choice from a large one. */
    List<ClusterNode> listing() {
        List<ClusterNode> shuffled = new ArrayList<>(byId.values());
        Collections.shuffle(shuffled);
        Map<String, Integer> ofZone = new HashMap<>();
        List<ClusterNode> listed = new ArrayList<>();
        for (ClusterNode node : shuffled) {
            if (listed.size() < LISTED_MAX
                    && answers(node)
                    && ofZone.merge(node.zone(), 1, Integer::sum) <= LISTED_OF_A_ZONE_MAX) {
                listed.add(node);
            }
        }
        return listed;
    }
}
