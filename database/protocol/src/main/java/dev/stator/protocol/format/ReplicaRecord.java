package dev.stator.protocol.format;

import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import java.util.Optional;

/** A record of one replica in its node's WAL. */
public sealed interface ReplicaRecord {

    /** Returns whether this record supersedes the replica's earlier ones. */
    default boolean isReset() {
        return switch (this) {
            case Hosted _, Dropped _, Ended _, Forgotten _ -> true;
            case Progress _ -> false;
        };
    }

    /**
     * The complete state of a replica, which supersedes its earlier records.
     *
     * @param changeLogLsn the node's change log must reach this LSN, and the replica's log begins
     *     above it. A change log that ends earlier has lost entries. Zero if it has none of the
     *     group, and below feature level 11
     */
    record Hosted(ReplicaDescriptor descriptor, GroupRecord.Checkpoint state, long changeLogLsn)
            implements ReplicaRecord {
        public Hosted(ReplicaDescriptor descriptor, GroupRecord.Checkpoint state) {
            this(descriptor, state, 0);
        }
    }

    /** The replica has promised or accepted. */
    record Progress(GroupRecord record) implements ReplicaRecord {}

    /**
     * The tombstone of a dropped replica. It stays until the group has ended, so that a late
     * request cannot recreate a member that has forgotten its votes.
     *
     * @param descriptor identifies the rows to remove from the store
     * @param removal present if the replica was removed from its group and may return; empty if the
     *     group is deleted
     */
    record Dropped(ReplicaDescriptor descriptor, Optional<Removal> removal)
            implements ReplicaRecord {}

    /**
     * These groups are deleted, and never get a replica again. Each shard writes the record under
     * its own key. At startup it reads those of all shards, because their number may have changed.
     */
    record Ended(GroupRanges groups) implements ReplicaRecord {
        /**
         * Returns a shard's key: one of the highest ids, which no group gets, and which maps to
         * that shard.
         */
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
     * The state that the node's next replica of the group inherits.
     *
     * @param promised the removed replica's promise
     * @param lsn the LSN of the configuration that removed it
     */
    record Removal(Ballot promised, long lsn) {
        /** Stands for no previous replica. */
        public static final Removal NOTHING = new Removal(Ballot.NONE, 0);
    }
}
