package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;

/** A message that splits a partition. */
@Tag(15)
public sealed interface SplitMessage extends Message {
    /** The longest key at which a partition is split: its state in the store holds two of them. */
    int KEY_BYTES_MAX = 512;

    /** A storage node reports its hottest and largest partitions to auto-admin. */
    @Tag(value = 1, since = FeatureLevel.SPLITS)
    @To(Address.Role.ADMIN)
    record FindingsReported(List<SplitFinding> findings) implements SplitMessage {
        public FindingsReported {
            findings = List.copyOf(findings);
        }
    }

    /**
     * Auto-admin asks the leader of a partition to split it. It is resent until it is answered.
     *
     * @param key the first one of the child
     * @param preferredLeader the member that is to lead the child
     * @param table empty for a partition of an index
     */
    @Tag(value = 2, since = FeatureLevel.SPLITS)
    @To(Address.Role.STORAGE)
    record SplitPartition(
            GroupId group,
            GroupId child,
            PlacementKey key,
            NodeId preferredLeader,
            Optional<TableView> table)
            implements SplitMessage, ToGroup {}

    /**
     * The table metadata on which auto-admin bases the split.
     *
     * @param version of the table's record; zero where the partition is to keep what it knows
     * @param streamShard the partition's open stream shard, according to the table's record
     */
    record TableView(
            long version, TableDefinition definition, Optional<StreamBounds> streamShard) {}

    /**
     * Reports the outcome of a split, as the partition's log records it.
     *
     * @param lsn of the entry that made it; zero where it was declined
     * @param obstacle why it was declined, for operators; empty where this leader does not know
     */
    @Tag(value = 3, since = FeatureLevel.SPLITS)
    @To(Address.Role.ADMIN)
    record SplitDecided(GroupId group, GroupId child, long lsn, String obstacle)
            implements SplitMessage {}

    /**
     * A member of a group that was split off asks another initial member to create its replica,
     * which votes at once and gets its items later. It is idempotent.
     *
     * @param lsn of the split
     */
    @Tag(value = 4, since = FeatureLevel.SPLITS)
    @To(Address.Role.STORAGE)
    record HostChild(ReplicaDescriptor descriptor, long lsn) implements SplitMessage, ToGroup {
        @Override
        public GroupId group() {
            return descriptor.group();
        }
    }
}
