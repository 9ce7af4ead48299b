package dev.stator.server.roles.runtime;

import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the scrubs of a node's shards share.
 *
 * @param names returns the name of a node
 * @param archiveReader empty if the node has no archive
 */
public record NodeScrub(
        ScrubLimits ofEachShard,
        ScrubEvidence evidence,
        Function<NodeId, String> names,
        Optional<ScrubArchiveRunner> archiveReader) {}
