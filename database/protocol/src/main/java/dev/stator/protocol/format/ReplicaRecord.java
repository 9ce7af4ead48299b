package dev.stator.protocol.format;

import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import java.util.Optional;

/** What a node's WAL holds of one replica. */
public sealed interface ReplicaRecord {

    /** Whether earlier records of the replica are void. */
    default boolean isReset() {
        return switch (this) {
            case Hosted _, Dropped _, Ended _, Forgotten _ -> true;
            case Progress _ -> false;
        };
    }

    /**
     * The replica exists, and this is all that is known of it; earlier records are void.
     *
     * @param keptLsn the node's change log must reach this LSN, and the replica's log begins above
     *     it. A change log that ends earlier has lost entries. Zero if it has none of the group,
     *     and below feature level 11
     */
    record Hosted(ReplicaDescriptor descriptor, GroupRecord.Checkpoint state, long keptLsn)
            implements ReplicaRecord {
        public Hosted(ReplicaDescriptor descriptor, GroupRecord.Checkpoint state) {
            this(descriptor, state, 0);
        }
    }

    /** The replica has promised or accepted. */
    record Progress(GroupRecord record) implements ReplicaRecord {}

    /**
     * The replica was dropped; earlier records are void. Stays until its group has ended, so that a
     * late request does not bring back a member that has forgotten what it voted for.
     *
     * @param descriptor of what is to be removed from the store
     * @param removal of a replica that was removed from its group, and may come back; none where
     *     the group is no more
     */
    record Dropped(ReplicaDescriptor descriptor, Optional<Removal> removal)
            implements ReplicaRecord {}

    /**
     * These groups are no more, and get no replica again. Each shard writes it under a key of its
     * own, and is given those of all shards at a start, since their number may have changed.
     */
    record Ended(GroupRanges groups) implements ReplicaRecord {
        /** One of the last identifiers, which no group gets; it belongs to that shard. */
        public static GroupId key(int shard) {
            return new GroupId((long) shard - GroupId.SHARDS_MAX);
        }

        public static boolean isKey(GroupId group) {
            return group.compareTo(key(0)) >= 0;
        }
    }

    /** The WAL needs nothing of the group any more: an {@link Ended} before this record has it. */
    record Forgotten() implements ReplicaRecord {}

    /**
     * What the next replica of the group on this node has to know of the one before.
     *
     * @param promised to whom that one gave its word
     * @param lsn of the configuration that removed it
     */
    record Removal(Ballot promised, long lsn) {
        /** Where there was none before. */
        public static final Removal NOTHING = new Removal(Ballot.NONE, 0);
    }
}
