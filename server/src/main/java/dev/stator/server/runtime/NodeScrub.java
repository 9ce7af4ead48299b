package dev.stator.server.runtime;

import java.util.function.Function;
import dev.stator.replication.NodeId;
import dev.stator.core.node.port.ScrubLimits;

/**
 * What the scrubs of a node's shards share.
 *
 * @param names returns the name of a node
 */
public record NodeScrub(
        ScrubLimits ofEachShard, Evidence evidence, Function<NodeId, String> names) {}
