package dev.stator.protocol.streams;

import dev.stator.generator.Tag;
import dev.stator.replication.GroupId;
import java.util.Optional;

/** The shards of a stream that a request is about. */
public sealed interface StreamShardChoice {
    /** Chooses no shard: it names the system group, which belongs to no table. */
    StreamShardChoice NONE = new OfGroup(GroupId.SYSTEM.value());

    /** Chooses the shards of one partition. */
    @Tag(1)
    record OfGroup(long groupId) implements StreamShardChoice {}

    /**
     * Chooses the first shards in the order of their ids.
     *
     * @param after only shards after this one are chosen
     * @param parent only the children of this shard are chosen
     */
    @Tag(2)
    record First(int count, Optional<StreamShardName> after, Optional<StreamShardName> parent)
            implements StreamShardChoice {}
}
