package dev.stator.storagenode.shard;

import dev.stator.model.table.TableId;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.indexes.FeedSender;
import dev.stator.storagenode.partition.ExpiredItems;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The state of one replica at one moment.
 *
 * @param serves whether it leads, has applied its log and holds a lease
 * @param leaderBallot NONE if it knows no leader
 * @param configuration the members, as far as it knows
 * @param stopped whether it has stopped after an error
 * @param hasItems whether it has its items and has not stopped
 * @param damaged whether it knows of damage in its items that is not repaired yet, or its store is
 *     being salvaged
 * @param lacksRecords whether it may lack stream records that it can fetch from other nodes
 * @param indexLags how far each global secondary index is behind this partition; known only on the
 *     leader
 * @param expired the expired items that are not deleted yet; known only on the leader
 * @param timestampsAheadMillis how far its timestamps are ahead of the clock if that stops
 *     transactions, and zero otherwise
 * @param missingEntries the number of entries that each member lacks; known only on the leader
 * @param origin the descriptor with the range that the partition had before any split
 * @param heat the verdict on its recent requests
 */
public record ReplicaStatus(
        GroupId group,
        boolean leads,
        boolean serves,
        Ballot leaderBallot,
        long baseLsn,
        long committedLsn,
        long lastLsn,
        Configuration configuration,
        boolean stopped,
        boolean hasItems,
        boolean damaged,
        boolean lacksRecords,
        SequencedMap<TableId, FeedSender.Lag> indexLags,
        ExpiredItems expired,
        long timestampsAheadMillis,
        SequencedMap<NodeId, Long> missingEntries,
        ReplicaDescriptor origin,
        SplitVerdict heat) {
    /** Returns the condition of the replica's items. */
    public ReplicaReport.Content content() {
        if (stopped) {
            return ReplicaReport.Content.STOPPED;
        }
        if (damaged) {
            return ReplicaReport.Content.DAMAGED;
        }
        if (lacksRecords) {
            return ReplicaReport.Content.LACKS_RECORDS;
        }
        return hasItems ? ReplicaReport.Content.INTACT : ReplicaReport.Content.INCOMPLETE;
    }

    /** Returns the report for a router that asks about this replica. */
    public ReplicaReport report() {
        Optional<ReplicaReport.Leading> leading = Optional.empty();
        if (serves) {
            List<ReplicaReport.MemberLag> members =
                    configuration.all().stream()
                            .map(member ->
                                    new ReplicaReport.MemberLag(
                                            member, missingEntries.getOrDefault(member.node(), 0L)))
                            .toList();
            leading = Optional.of(new ReplicaReport.Leading(committedLsn, lastLsn, members));
        }
        return new ReplicaReport(group, content(), leaderBallot, leading);
    }

    static ReplicaStatus of(HostedReplica replica, boolean lacksRecords) {
        ReplicationGroup group = replica.group();
        return new ReplicaStatus(
                group.id(),
                group.leads(),
                replica.partition().serves(),
                group.leaderBallot(),
                group.baseLsn(),
                group.committedLsn(),
                group.lastLsn(),
                group.configuration(),
                replica.hasFailed(),
                replica.isUsable(),
                replica.storage().mayBeDamaged(),
                lacksRecords,
                replica.indexes().lags(),
                replica.partition().expiredItems(),
                replica.partition().timestampsAheadMillis(),
                group.missingEntries(),
                replica.descriptor(),
                replica.storage().heat());
    }
}
