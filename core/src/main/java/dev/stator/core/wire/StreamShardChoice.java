package dev.stator.core.wire;

import dev.stator.replication.GroupId;
import java.util.Optional;

/** The shards of a stream that a request is about. */
public sealed interface StreamShardChoice {
    /** Of no partition: no table has the system group. */
    StreamShardChoice NONE = new OfGroup(GroupId.SYSTEM.value());

    /** Those of one partition. */
    record OfGroup(long groupId) implements StreamShardChoice {}

    /**
     * The first ones in the order of their ids.
     *
     * @param after those behind this one
     * @param parent those that go on from this one
     */
    record First(int count, Optional<StreamShardName> after, Optional<StreamShardName> parent)
            implements StreamShardChoice {}
}
