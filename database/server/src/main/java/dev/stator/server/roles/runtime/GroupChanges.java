package dev.stator.server.roles.runtime;

import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts the changes of the groups that a node leads, a line for each. Any thread may use
 * it.
 */
public final class GroupChanges {
    private static final Logger LOG = LoggerFactory.getLogger(GroupChanges.class);

    private final Map<ChangeKind, Long> counts = new ConcurrentHashMap<>();
    private volatile NodeList nodes;

    /** How a group has changed; one change may be of several kinds. */
    public enum ChangeKind {
        /** This node leads in place of another one. */
        LEADER,
        STORAGE_REPLICA_ADDED,
        STORAGE_REPLICA_REMOVED,
        LOG_REPLICA_ADDED,
        LOG_REPLICA_REMOVED
    }

    GroupChanges(List<ClusterNode> initialNodes) {
        this.nodes = new NodeList(0, initialNodes);
    }

    public void setNodes(NodeList present) {
        nodes = present;
    }

    public NodeList nodes() {
        return nodes;
    }

    public long count(ChangeKind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    void changed(GroupRoute before, GroupRoute after) {
        String group = Long.toUnsignedString(after.group().value());
        if (!before.leader().equals(after.leader())) {
            add(ChangeKind.LEADER, 1);
            LOG.info(
                    "partition {}: {} leads in place of {}",
                    group,
                    name(after.leader()),
                    name(before.leader()));
        }
        if (!before.members().equals(after.members())) {
            add(ChangeKind.STORAGE_REPLICA_ADDED, onlyIn(after, before, false));
            add(ChangeKind.STORAGE_REPLICA_REMOVED, onlyIn(before, after, false));
            add(ChangeKind.LOG_REPLICA_ADDED, onlyIn(after, before, true));
            add(ChangeKind.LOG_REPLICA_REMOVED, onlyIn(before, after, true));
            LOG.info(
                    "partition {}: the members are {}; they were {}",
                    group,
                    members(after),
                    members(before));
        }
    }

    private void add(ChangeKind kind, long count) {
        counts.merge(kind, count, Long::sum);
    }

    /**
     * Counts the log replicas, or the storage replicas, that only the first route has. A member
     * that is down still counts as a storage replica.
     */
    private static long onlyIn(GroupRoute one, GroupRoute other, boolean ofLogs) {
        List<NodeId> others = replicas(other, ofLogs).toList();
        return replicas(one, ofLogs).filter(node -> !others.contains(node)).count();
    }

    private static Stream<NodeId> replicas(GroupRoute route, boolean ofLogs) {
        return route.members().stream()
                .filter(member -> (member.role() == Member.Role.LOG) == ofLogs)
                .map(Member::node);
    }

    private String members(GroupRoute route) {
        return route.members().stream()
                .map(member ->
                        name(member.node())
                                + switch (member.role()) {
                                    case STORAGE -> "";
                                    case LOG -> " (log)";
                                    case ABSENT -> " (absent)";
                                })
                .collect(Collectors.joining(", "));
    }

    public String name(NodeId node) {
        return nodes.find(node).map(ClusterNode::name).orElse(node.toString());
    }
}
