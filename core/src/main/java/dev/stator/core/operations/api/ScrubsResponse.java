package dev.stator.core.operations.api;

import dev.stator.core.wire.FileReport;
import dev.stator.core.wire.ScrubReport;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The scrubs of one page of groups, as their nodes have told during this request.
 *
 * @param isOn whether a node has said that the feature level of the scrub is in force
 * @param next where the next page begins; empty on the last page
 */
public record ScrubsResponse(boolean isOn, List<Group> groups, List<Node> nodes, OptionalLong next)
        implements ApiResponse {
    public ScrubsResponse {
        groups = List.copyOf(groups);
        nodes = List.copyOf(nodes);
    }

    /**
     * A group.
     *
     * @param table empty for the system group
     * @param report the newest one; empty if no replica has answered
     */
    public record Group(long group, String table, Optional<ScrubReport> report) {}

    /**
     * A node of the cluster.
     *
     * @param files empty if the node has not answered
     */
    public record Node(NodeId id, String name, Optional<FileReport> files) {}
}
