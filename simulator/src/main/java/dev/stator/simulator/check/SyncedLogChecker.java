package dev.stator.simulator.check;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that no replica relies on a record before the WAL has synced it. A bug here shows at once,
 * where clients would see it only after a power failure at exactly that time.
 *
 * <ul>
 *   <li>Promises, acceptances, a leader's entries and the answers to auto-admin leave only after
 *       the sync of what they confirm.
 *   <li>A leader has the promises of a quorum, and commits only what a quorum has synced.
 *   <li>A replica's items are deleted only after the sync of its tombstone.
 *   <li>A start finds every log as it was synced.
 * </ul>
 */
final class SyncedLogChecker {

    private final Violations violations;

    /** For each replica and ballot, the last LSN that was ever synced. */
    private final Map<ReplicaBallot, Long> syncedLsns = new HashMap<>();

    /** The monitor of each shard's latest incarnation. */
    private final Map<ShardKey, Monitor> incarnations = new HashMap<>();

    private record ReplicaBallot(NodeId node, GroupId group, Ballot ballot) {}

    private record ShardKey(NodeId node, int index) {}

    private record WrittenRecord(GroupId group, ReplicaRecord record) {}

    /**
     * The state that a replica's records produce.
     *
     * @param endsWithPromise whether the last of them is the promise
     */
    private record LogSummary(
            Ballot promised, long lastLsn, Ballot lastBallot, boolean endsWithPromise) {
        LogSummary after(GroupRecord record) {
            return switch (record) {
                case GroupRecord.Promised(Ballot ballot) ->
                        new LogSummary(ballot, lastLsn, lastBallot, true);
                case GroupRecord.Appended(var entries) -> with(entries);
                case GroupRecord.Checkpoint checkpoint -> of(checkpoint);
            };
        }

        static LogSummary of(GroupRecord.Checkpoint state) {
            return new LogSummary(state.promised(), state.baseLsn(), state.baseBallot(), false)
                    .with(state.entries());
        }

        private LogSummary with(List<LogEntry> entries) {
            return entries.isEmpty()
                    ? this
                    : new LogSummary(
                            promised, entries.getLast().lsn(), entries.getLast().ballot(), false);
        }

        boolean covers(GroupMessage message) {
            boolean isPromised = !message.ballot().isAbove(promised);
            return switch (message) {
                case GroupMessage.Promise promise -> isPromised && mayBeDescribedBy(promise);
                case GroupMessage.Accepted accepted -> isPromised && accepted.lsn() <= lastLsn;
                default -> isPromised;
            };
        }

        private boolean mayBeDescribedBy(GroupMessage.Promise promise) {
            return !endsWithPromise
                    || !promised.equals(promise.ballot())
                    || (promise.lastLsn() == lastLsn && promise.lastBallot().equals(lastBallot));
        }

        @Override
        public String toString() {
            return "a log up to LSN %d of ballot %s and %s promise of ballot %s"
                    .formatted(
                            lastLsn,
                            lastBallot,
                            endsWithPromise ? "a later" : "an earlier",
                            promised);
        }
    }

    /** The members whose promises of a ballot have reached its owner. */
    private record Votes(Ballot ballot, Set<NodeId> voters) {}

    SyncedLogChecker(Violations violations) {
        this.violations = violations;
    }

    ShardMonitor monitorOf(SimulatedNode node, int shard) {
        return new Monitor(node, shard);
    }

    private final class Monitor implements ShardMonitor {
        private final SimulatedNode node;
        private final int shard;
        private final long wipes;
        private final Map<GroupId, LogSummary> synced = new HashMap<>();
        private final ArrayDeque<WrittenRecord> unsynced = new ArrayDeque<>();
        private final Map<GroupId, Votes> votes = new HashMap<>();

        /** The last observed status of each leader. */
        private final Map<GroupId, ReplicaStatus> leaders = new HashMap<>();

        /** Calls to drop a replica that the WAL had when they came. */
        private final Set<Message.ReplicaDropped> drops = new HashSet<>();

        private long syncedRecords;

        Monitor(SimulatedNode node, int shard) {
            this.node = node;
            this.shard = shard;
            this.wipes = node.wipes();
        }

        @Override
        public void recovered(GroupId group, ReplicaRecord record) {
            applySynced(group, record);
        }

        @Override
        public void starting(Map<Long, Long> changeLogLsns) {
            Monitor before = incarnations.put(new ShardKey(node.id(), shard), this);
            if (before == null || before.wipes != wipes || node.damaged()) {
                return;
            }
            Set<GroupId> groups = new TreeSet<>(synced.keySet());
            groups.addAll(before.synced.keySet());
            before.unsynced.forEach(written -> groups.remove(written.group()));
            for (GroupId group : groups) {
                LogSummary was = before.synced.get(group);
                if (was == null || !was.equals(synced.get(group))) {
                    violated(
                            group,
                            "starts again after it had synced " + Objects.toString(was, "nothing"));
                }
            }
        }

        @Override
        public void written(GroupId group, ReplicaRecord record) {
            unsynced.add(new WrittenRecord(group, record));
        }

        @Override
        public void durable(long records) {
            for (; syncedRecords < records; syncedRecords++) {
                WrittenRecord next = unsynced.remove();
                applySynced(next.group(), next.record());
            }
        }

        private void applySynced(GroupId group, ReplicaRecord record) {
            switch (record) {
                case ReplicaRecord.Hosted(var _, var state, var _) -> {
                    synced.put(group, LogSummary.of(state));
                    holds(group, state.baseBallot(), state.baseLsn());
                    state.entries().forEach(entry -> holds(group, entry.ballot(), entry.lsn()));
                }
                case ReplicaRecord.Progress(GroupRecord progress) -> {
                    synced.computeIfPresent(group, (_, log) -> log.after(progress));
                    if (progress instanceof GroupRecord.Appended(var entries)) {
                        entries.forEach(entry -> holds(group, entry.ballot(), entry.lsn()));
                    }
                }
                case ReplicaRecord.Dropped _ -> synced.remove(group);
                case ReplicaRecord.Ended _, ReplicaRecord.Forgotten _ -> {}
            }
        }

        private void holds(GroupId group, Ballot ballot, long lsn) {
            syncedLsns.merge(new ReplicaBallot(node.id(), group, ballot), lsn, Math::max);
        }

        @Override
        public void arriving(Envelope envelope) {
            if (envelope.message()
                    instanceof Message.Replication(var group, GroupMessage.Promise promise)) {
                Votes known = votes.get(group);
                if (known != null && known.ballot().equals(promise.ballot())) {
                    known.voters().add(envelope.from().node());
                }
            } else if (envelope.message() instanceof Message.DropReplica(long callId, var group)
                    && synced.containsKey(group)) {
                drops.add(new Message.ReplicaDropped(callId, group));
            }
        }

        @Override
        public void leaving(Envelope envelope) {
            switch (envelope.message()) {
                case Message.Replication(var group, var message) -> leaving(group, message);
                case Message.ReplicaHosted(var _, var group) -> {
                    if (!synced.containsKey(group) && beginsUnsynced(group)) {
                        violated(group, "is reported as hosted");
                    }
                }
                case Message.ReplicaDropped dropped -> {
                    if (drops.remove(dropped) && synced.containsKey(dropped.group())) {
                        violated(dropped.group(), "is reported as dropped");
                    }
                }
                default -> {}
            }
        }

        /**
         * Returns whether an initial member's first record is unsynced. A replica that joins or is
         * split off has a base LSN above zero.
         */
        private boolean beginsUnsynced(GroupId group) {
            return unsynced.stream()
                    .anyMatch(written ->
                            written.group().equals(group)
                                    && written.record()
                                            instanceof ReplicaRecord.Hosted(var _, var state, var _)
                                    && state.baseLsn() == 0);
        }

        private void leaving(GroupId group, GroupMessage message) {
            switch (message) {
                case GroupMessage.Prepare(Ballot ballot, var _) -> {
                    Votes known = votes.get(group);
                    if (known == null || !known.ballot().equals(ballot)) {
                        votes.put(group, new Votes(ballot, new HashSet<>(List.of(node.id()))));
                    }
                }
                case GroupMessage.Promise _, GroupMessage.Accepted _, GroupMessage.Accept _ -> {
                    LogSummary log = synced.get(group);
                    if (log == null || !log.covers(message)) {
                        violated(group, "sends " + Descriptions.of(message));
                    }
                }
                default -> {}
            }
        }

        @Override
        public void applying(StoreBatch batch) {
            GroupId group = new GroupId(batch.groupId());
            if (batch.removesPosition() && synced.containsKey(group)) {
                violated(group, "deletes its items");
            }
        }

        @Override
        public void observed(ReplicaStatus replica) {
            if (!replica.leads()) {
                leaders.remove(replica.group());
                return;
            }
            ReplicaStatus before = leaders.put(replica.group(), replica);
            if (before == null || !before.leaderBallot().equals(replica.leaderBallot())) {
                checkElected(replica);
            } else if (replica.committedLsn() > before.committedLsn()
                    && !isSynced(replica, replica.configuration())
                    // The commit of one configuration brings the next in the same event.
                    && !isSynced(replica, before.configuration())) {
                violated(
                        replica.group(),
                        "commits LSN %d, which no quorum has synced"
                                .formatted(replica.committedLsn()));
            }
        }

        private void checkElected(ReplicaStatus leader) {
            Votes known = votes.get(leader.group());
            Set<NodeId> voters =
                    known != null && known.ballot().equals(leader.leaderBallot())
                            ? known.voters()
                            : Set.of(node.id());
            if (!Quorums.agree(leader.configuration(), voters::contains)) {
                violated(leader.group(), "leads without the promises of a quorum");
            }
        }

        /** A leader commits earlier entries only together with one of its own ballot. */
        private boolean isSynced(ReplicaStatus leader, Configuration configuration) {
            return Quorums.agree(
                    configuration,
                    member ->
                            syncedLsns.getOrDefault(
                                            new ReplicaBallot(
                                                    member, leader.group(), leader.leaderBallot()),
                                            0L)
                                    >= leader.committedLsn());
        }

        private void violated(GroupId group, String what) {
            violations.add(
                    Property.SYNCED_LOGS,
                    "the replica of group %s on %s %s; its WAL has %s"
                            .formatted(
                                    group,
                                    node.name(),
                                    what,
                                    Objects.toString(synced.get(group), "nothing")));
        }
    }
}
