package dev.stator.simulator.check;

import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Checks that no replica relies on a store or a change log for more than it has flushed.
 *
 * <ul>
 *   <li>Entries that a replica reports as flushed, acknowledges as a complete snapshot, or
 *       truncates are durable in its store. If they have stream records, they are durable in its
 *       change log too.
 *   <li>A leader lets members truncate only what two stores have flushed.
 *   <li>A change log skips no entry with stream records, unless it gets a gap marker.
 * </ul>
 */
final class FlushChecker {

    private final Violations violations;

    /** The last LSN that each store has ever flushed, by group. */
    private final Map<GroupId, Map<NodeId, Long>> everFlushed = new HashMap<>();

    /**
     * The LSN at which each group was split off. Up to there, the parent's log counts as a flush.
     */
    private final Map<GroupId, Long> splitLsns = new HashMap<>();

    /** The entries that have stream records. */
    private final Map<GroupId, NavigableSet<Long>> streamedLsns = new HashMap<>();

    FlushChecker(Violations violations) {
        this.violations = violations;
    }

    ShardMonitor monitorOf(SimulatedNode node) {
        return new Monitor(node);
    }

    private long lastStreamed(GroupId group, long toLsn) {
        NavigableSet<Long> lsns = streamedLsns.get(group);
        Long last = lsns == null ? null : lsns.floor(toLsn);
        return last == null ? 0 : last;
    }

    /** The LSN up to which a leader has let members truncate. */
    private record Truncation(Ballot ballot, long lsn) {}

    /** Identifies the last chunk of a snapshot by its acknowledgement. */
    private record LastChunk(NodeId sender, SnapshotMessage.ChunkAcknowledged answer) {}

    private final class Monitor implements ShardMonitor {
        private final SimulatedNode node;

        /**
         * The highest flushed LSNs of this incarnation. A message may leave after the replica's
         * items were dropped.
         */
        private final Map<Long, Long> flushedLsns = new HashMap<>();

        private final Map<Long, Long> changeLogLsns = new HashMap<>();
        private final Map<Long, Long> unflushedChangeLogLsns = new HashMap<>();
        private final Map<GroupId, Truncation> truncations = new HashMap<>();
        private final Map<LastChunk, Long> snapshotLsns = new HashMap<>();

        Monitor(SimulatedNode node) {
            this.node = node;
        }

        @Override
        public void starting(Map<Long, Long> found) {
            changeLogLsns.putAll(found);
            // The LSNs that were found include the gap markers of a damaged change log.
            unflushedChangeLogLsns.clear();
        }

        @Override
        public void storeDurable(Map<Long, StorePosition> positions) {
            positions.forEach((group, position) -> {
                long lsn = position.appliedLsn();
                if (lsn > flushedLsns.getOrDefault(group, 0L)) {
                    flushedLsns.put(group, lsn);
                    everFlushed
                            .computeIfAbsent(new GroupId(group), _ -> new HashMap<>())
                            .merge(node.id(), lsn, Math::max);
                }
            });
        }

        @Override
        public void applying(StoreBatch batch) {
            batch.child()
                    .ifPresent(child ->
                            splitLsns.put(new GroupId(child.groupId()), child.appliedLsn()));
        }

        @Override
        public void kept(GroupId group, LogEntry entry) {
            long previous = lastStreamed(group, entry.lsn() - 1);
            if (previous > appendedLsn(group)) {
                violated(
                        group,
                        "gives its change log LSN %d without %d".formatted(entry.lsn(), previous));
            }
            if (StreamEntry.isStreamed(entry)) {
                streamedLsns.computeIfAbsent(group, _ -> new TreeSet<>()).add(entry.lsn());
            }
            keptFrom(group, entry.lsn());
        }

        private long appendedLsn(GroupId group) {
            return unflushedChangeLogLsns.getOrDefault(
                    group.value(), changeLogLsns.getOrDefault(group.value(), 0L));
        }

        @Override
        public void keptFrom(GroupId group, long lsn) {
            unflushedChangeLogLsns.put(group.value(), Math.max(lsn, appendedLsn(group)));
        }

        @Override
        public void changesDurable() {
            changeLogLsns.putAll(unflushedChangeLogLsns);
            unflushedChangeLogLsns.clear();
        }

        @Override
        public void arriving(Envelope envelope) {
            if (envelope.message() instanceof SnapshotMessage.SnapshotChunk chunk && chunk.last()) {
                var answer =
                        new SnapshotMessage.ChunkAcknowledged(
                                chunk.group(), chunk.snapshotId(), chunk.index());
                snapshotLsns.put(new LastChunk(envelope.from().node(), answer), chunk.lsn());
            }
        }

        @Override
        public void leaving(Envelope envelope) {
            switch (envelope.message()) {
                case Message.Replication(var group, GroupMessage.Accepted accepted) ->
                        checkFlushed(group, accepted.flushedLsn(), "reports a flush");
                case Message.Replication(var group, GroupMessage.Behind behind)
                        when behind.tryFromLsn() != GroupMessage.Behind.NO_LOG ->
                        checkFlushed(group, behind.flushedLsn(), "reports a flush");
                case Message.Replication(var group, GroupMessage.Accept accept) ->
                        checkTruncation(group, accept);
                case SnapshotMessage.ChunkAcknowledged acknowledged -> {
                    Long lsn =
                            snapshotLsns.remove(new LastChunk(envelope.to().node(), acknowledged));
                    if (lsn != null) {
                        checkFlushed(acknowledged.group(), lsn, "takes a snapshot");
                    }
                }
                default -> {}
            }
        }

        @Override
        public void observed(ReplicaStatus replica) {
            if (replica.hasItems()) {
                checkFlushed(replica.group(), replica.baseLsn(), "has truncated its log");
            }
        }

        private void checkFlushed(GroupId group, long lsn, String what) {
            long flushedLsn = flushedLsns.getOrDefault(group.value(), 0L);
            long changeLogLsn = changeLogLsns.getOrDefault(group.value(), 0L);
            if (lsn > flushedLsn && lsn > splitLsns.getOrDefault(group, 0L)) {
                violated(
                        group,
                        "%s up to LSN %d; its store has flushed %d"
                                .formatted(what, lsn, flushedLsn));
            } else if (lsn > changeLogLsn && lastStreamed(group, lsn) > changeLogLsn) {
                violated(
                        group,
                        "%s up to LSN %d; its change log has flushed %d"
                                .formatted(what, lsn, changeLogLsn));
            }
        }

        /**
         * Skips a ballot's first Accept. It has the leader's own base LSN, which a snapshot may
         * have put anywhere.
         */
        private void checkTruncation(GroupId group, GroupMessage.Accept accept) {
            long lsn = accept.truncateLsn();
            Truncation before = truncations.put(group, new Truncation(accept.ballot(), lsn));
            if (before == null
                    || !before.ballot().equals(accept.ballot())
                    || lsn <= Math.max(before.lsn(), splitLsns.getOrDefault(group, 0L))) {
                return;
            }
            Collection<Long> stores = everFlushed.getOrDefault(group, Map.of()).values();
            if (stores.stream().filter(flushed -> flushed >= lsn).count() < 2) {
                violated(
                        group,
                        "has logs truncated up to LSN %d, which no two stores have flushed"
                                .formatted(lsn));
            }
        }

        private void violated(GroupId group, String what) {
            violations.add(
                    Property.FLUSHES,
                    "the replica of group %s on %s %s".formatted(group, node.name(), what));
        }
    }
}
