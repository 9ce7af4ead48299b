package dev.stator.server.runtime;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.replication.NodeId;
import java.util.function.Function;

/**
 * What the scrubs of a node's shards share.
 *
 * @param names returns the name of a node
 */
public record NodeScrub(
        ScrubLimits ofEachShard, Evidence evidence, Function<NodeId, String> names) {}
