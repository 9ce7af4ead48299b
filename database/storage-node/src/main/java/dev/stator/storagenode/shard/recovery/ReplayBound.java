package dev.stator.storagenode.shard.recovery;

import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.RecoveredReplica;
import java.util.Collection;
import java.util.Map;

/**
 * Bounds the memory of a shard's logs while the WAL is replayed.
 *
 * <p>The WAL records a truncation of a log only with the next checkpoint, so it holds far more than
 * the logs held in memory. Past the bound, the longest logs lose their oldest entries. The bound is
 * twice the budget of a running shard, so these entries were usually truncated before the restart.
 *
 * <p>An entry is dropped only if the store has it on disk, and the change log too if it has a
 * stream record. A group with a log replica drops nothing: this store may be the only one with the
 * entry, and the log replica would follow the truncation.
 */
final class ReplayBound {
    private final long bytesMax;
    private long bytes;
    private long truncateAtBytes;

    ReplayBound(Limits limits) {
        this.bytesMax = 2 * limits.allLogsBytes();
        this.truncateAtBytes = bytesMax;
    }

    /** The last LSN of each group in the node's store and in its change log. */
    record DurableEnds(Map<Long, StorePosition> positions, Map<Long, Long> changeLogLsns) {
        static final DurableEnds UNKNOWN = new DurableEnds(Map.of(), Map.of());
    }

    /** Counts added bytes, and truncates the longest logs if the bound is passed. */
    void onGrowth(
            long addedBytes, Collection<LoggedReplicas.LoggedReplica> replicas, DurableEnds ends) {
        bytes += addedBytes;
        if (bytes <= truncateAtBytes) {
            return;
        }
        bytes = bytesOf(replicas);
        if (bytes > bytesMax) {
            double keptPart = 0.75 * bytesMax / bytes;
            long shortBytes = bytesMax / 8 / replicas.size();
            for (LoggedReplicas.LoggedReplica replica : replicas) {
                long logBytes = replica.durable().sizeBytes();
                if (logBytes > shortBytes && !hasLogReplica(replica)) {
                    truncate(replica, (long) (logBytes * keptPart), ends);
                }
            }
            bytes = bytesOf(replicas);
        }
        truncateAtBytes = Math.max(bytesMax, bytes + bytesMax / 8);
    }

    private static long bytesOf(Collection<LoggedReplicas.LoggedReplica> replicas) {
        return replicas.stream().mapToLong(replica -> replica.durable().sizeBytes()).sum();
    }

    private static boolean hasLogReplica(LoggedReplicas.LoggedReplica replica) {
        return replica.durable().hadLogReplica()
                || replica.descriptor().members().stream()
                        .anyMatch(member -> member.role() == Member.Role.LOG);
    }

    /**
     * Truncates one log. The entry that the store applied last stays, because the start compares
     * its ballot.
     */
    private static void truncate(
            LoggedReplicas.LoggedReplica replica, long keptBytes, DurableEnds ends) {
        GroupId group = replica.descriptor().group();
        RecoveredReplica log = replica.durable();
        long appliedLsn =
                ends.positions().getOrDefault(group.value(), StorePosition.NONE).appliedLsn();
        long changeLogLsn = ends.changeLogLsns().getOrDefault(group.value(), 0L);
        log.truncateToSize(
                keptBytes, entry -> entry.lsn() < appliedLsn && isKept(entry, changeLogLsn));
    }

    private static boolean isKept(LogEntry entry, long changeLogLsn) {
        return entry.lsn() <= changeLogLsn || !StreamEntry.isStreamed(entry);
    }
}
