package dev.stator.core.node;

import dev.stator.core.changes.Propagator;
import dev.stator.core.partition.ExpiredItems;
import dev.stator.model.table.TableId;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.SequencedMap;

/**
 * What a replica is doing.
 *
 * @param serves leads, has applied all and holds a lease
 * @param leaderBallot NONE where it knows no leader
 * @param configuration the members, as far as it knows
 * @param whole it has its items; else they are on their way from the leader
 * @param indexLags how far each global secondary index is behind this partition, by the identity of
 *     the index; known where it leads
 * @param expired known where it leads
 * @param missingEntries of the log, by member; known where it leads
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
        boolean whole,
        SequencedMap<TableId, Propagator.Lag> indexLags,
        ExpiredItems expired,
        SequencedMap<NodeId, Long> missingEntries) {}
