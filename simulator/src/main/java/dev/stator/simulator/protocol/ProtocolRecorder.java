package dev.stator.simulator.protocol;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the steps of one group's replicas from the start of a history, and forwards the cluster's
 * events. It stops after a given number of steps, or at the first snapshot or change of members,
 * which are not traced.
 */
public final class ProtocolRecorder implements ClusterObserver {
    private final ClusterObserver next;
    private final GroupId group;
    private final int stepsMax;
    private final Runnable whenEnded;
    private final List<ProtocolStep> steps = new ArrayList<>();

    /**
     * Whether a serving replica's status must be recorded again, because some replica has promised
     * since.
     */
    private final Map<Integer, Boolean> recordsAgain = new HashMap<>();

    private List<NodeId> members = List.of();
    private boolean ended;

    /**
     * @param whenEnded is run when there is nothing more to record
     */
    public ProtocolRecorder(ClusterObserver next, GroupId group, int stepsMax, Runnable whenEnded) {
        this.next = next;
        this.group = group;
        this.stepsMax = stepsMax;
        this.whenEnded = whenEnded;
    }

    /** What was recorded, in the order in which it happened. */
    public List<ProtocolStep> steps() {
        return List.copyOf(steps);
    }

    /**
     * Returns the members in the order in which steps number them; empty before the first node has
     * started.
     */
    public List<NodeId> members() {
        return members;
    }

    private void add(ProtocolStep step) {
        if (ended) {
            return;
        }
        steps.add(step);
        if (steps.size() == stepsMax) {
            end();
        }
    }

    private static boolean changesMembers(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.CONFIGURATION;
    }

    private void end() {
        ended = true;
        whenEnded.run();
    }

    @Override
    public List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
        members = node.cluster().nodeIds();
        return List.of(new Monitor(members.indexOf(node.id()) + 1));
    }

    /** Monitors one incarnation of one shard, for the group's records and messages. */
    private final class Monitor implements ShardMonitor {
        private final int replica;
        private Ballot promised = Ballot.NONE;
        private long lastLsn;
        private boolean hosted;
        private boolean started;
        private long recordsWritten;
        private long lastWritten;
        private long lastSynced;
        private final List<ProtocolStep> beforeStart = new ArrayList<>();
        private ProtocolStep.@Nullable Settled settled;

        Monitor(int replica) {
            this.replica = replica;
        }

        /**
         * @return the ballots of the entries that the record brings
         */
        private List<Ballot> take(GroupRecord record) {
            return switch (record) {
                case GroupRecord.Promised(Ballot ballot) -> {
                    promised = ballot;
                    recordsAgain.replaceAll((_, _) -> true);
                    yield List.of();
                }
                case GroupRecord.Appended(List<LogEntry> entries) -> {
                    if (!entries.isEmpty()) {
                        lastLsn = entries.getLast().lsn();
                    }
                    yield ballots(entries);
                }
                case GroupRecord.Checkpoint checkpoint -> {
                    hosted = true;
                    promised = checkpoint.promised();
                    lastLsn = checkpoint.baseLsn() + checkpoint.entries().size();
                    yield ballots(checkpoint.entries());
                }
            };
        }

        private static List<Ballot> ballots(List<LogEntry> entries) {
            return entries.stream().map(LogEntry::ballot).toList();
        }

        private @Nullable GroupRecord ofGroup(GroupId written, ReplicaRecord record) {
            if (!written.equals(group)) {
                return null;
            }
            return switch (record) {
                case ReplicaRecord.Hosted(var _, GroupRecord.Checkpoint checkpoint, var _) ->
                        checkpoint;
                case ReplicaRecord.Progress(GroupRecord progress) -> progress;
                case ReplicaRecord.Dropped _, ReplicaRecord.Ended _, ReplicaRecord.Forgotten _ ->
                        null;
            };
        }

        @Override
        public void recovered(GroupId recovered, ReplicaRecord logged) {
            GroupRecord record = ofGroup(recovered, logged);
            if (record != null) {
                take(record);
            }
        }

        /** Where the change log has to be completed first, the replicas start a moment later. */
        @Override
        public void started(Supplier<List<ReplicaStatus>> replicas) {
            Optional<ReplicaStatus> own =
                    replicas.get().stream()
                            .filter(status -> status.group().equals(group))
                            .findFirst();
            if (hosted && own.isEmpty()) {
                return;
            }
            started = true;
            own.filter(_ -> hosted)
                    .ifPresent(status ->
                            add(
                                    new ProtocolStep.Restarted(
                                            replica,
                                            promised,
                                            status.lastLsn(),
                                            status.committedLsn())));
            beforeStart.forEach(ProtocolRecorder.this::add);
        }

        @Override
        public void written(GroupId written, ReplicaRecord logged) {
            recordsWritten++;
            GroupRecord record = ofGroup(written, logged);
            if (record instanceof GroupRecord.Appended(var added)
                    && added.stream().anyMatch(ProtocolRecorder::changesMembers)) {
                end(); // The specification covers only groups whose members stay the same.
            } else if (record != null) {
                lastWritten = recordsWritten;
                List<Ballot> entries = take(record);
                ProtocolStep step =
                        new ProtocolStep.Wrote(replica, recordsWritten, promised, lastLsn, entries);
                if (started) {
                    add(step);
                } else {
                    beforeStart.add(step);
                }
            }
        }

        @Override
        public void durable(long records) {
            if (lastWritten > lastSynced) {
                add(new ProtocolStep.Synced(replica, records));
            }
            lastSynced = records;
        }

        @Override
        public void flushed(Map<Long, Long> lsns) {
            Long lsn = lsns.get(group.value());
            if (lsn != null && started) {
                add(new ProtocolStep.Flushed(replica, lsn));
            }
        }

        @Override
        public void arriving(Envelope envelope) {
            switch (envelope.message()) {
                case Message.Replication(GroupId to, GroupMessage.Accept accept) -> {
                    if (to.equals(group) && started && hosted) {
                        add(
                                new ProtocolStep.Received(
                                        replica, headerOf(accept), accept.entries().size()));
                    }
                }
                case SnapshotMessage.SnapshotChunk chunk -> {
                    if (chunk.group().equals(group)) {
                        end();
                    }
                }
                default -> {}
            }
        }

        private static ProtocolStep.Accept headerOf(GroupMessage.Accept accept) {
            return new ProtocolStep.Accept(
                    accept.ballot(),
                    accept.previousLsn(),
                    accept.committedLsn(),
                    accept.truncateLsn());
        }

        @Override
        public void leaving(Envelope envelope) {
            if (envelope.message() instanceof Message.Replication(GroupId to, GroupMessage message)
                    && to.equals(group)) {
                sent(message);
            }
        }

        private void sent(GroupMessage message) {
            switch (message) {
                case GroupMessage.Prepare prepare ->
                        add(new ProtocolStep.SentPrepare(replica, prepare.ballot()));
                case GroupMessage.Promise promise ->
                        add(
                                new ProtocolStep.SentPromise(
                                        replica,
                                        promise.ballot(),
                                        promise.lastLsn(),
                                        promise.lastBallot(),
                                        promise.truncatedLsn()));
                case GroupMessage.Accept accept ->
                        add(
                                new ProtocolStep.SentAccept(
                                        replica,
                                        headerOf(accept),
                                        accept.previousBallot(),
                                        ballots(accept.entries())));
                case GroupMessage.Accepted accepted ->
                        add(
                                new ProtocolStep.SentAccepted(
                                        replica, accepted.ballot(), accepted.lsn()));
                case GroupMessage.PreVote _,
                        GroupMessage.PreVoteAnswer _,
                        GroupMessage.Refusal _,
                        GroupMessage.Fetch _,
                        GroupMessage.Fetched _,
                        GroupMessage.Behind _,
                        GroupMessage.LogLost _,
                        GroupMessage.Readmission _,
                        GroupMessage.Removed _,
                        GroupMessage.StoreEmpty _,
                        GroupMessage.LogStart _,
                        GroupMessage.Left _,
                        GroupMessage.LeadershipTransfer _,
                        GroupMessage.Resigned _ -> {}
            }
        }

        @Override
        public void eventEnded(Supplier<List<ReplicaStatus>> replicas) {
            if (!started) {
                started(replicas);
            }
            if (ended || !started || !hosted) {
                return;
            }
            for (ReplicaStatus status : replicas.get()) {
                if (status.group().equals(group)) {
                    recordStatus(status);
                }
            }
        }

        private void recordStatus(ReplicaStatus status) {
            ProtocolStep.Settled now =
                    new ProtocolStep.Settled(
                            replica,
                            status.leads() ? status.leaderBallot() : Ballot.NONE,
                            status.committedLsn(),
                            status.lastLsn(),
                            status.serves());
            boolean again = status.serves() && recordsAgain.getOrDefault(replica, false);
            if (!now.equals(settled) || again) {
                settled = now;
                recordsAgain.put(replica, false);
                add(now);
            }
        }
    }

    // ---- Forwarded events

    @Override
    public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {
        next.storageEvent(node, replicas);
    }

    @Override
    public void applied(SimulatedNode node, StoreBatch batch) {
        next.applied(node, batch);
    }

    @Override
    public void crashed(SimulatedNode node) {
        next.crashed(node);
    }

    @Override
    public void replicaStopped(SimulatedNode node, GroupId stopped, String reason) {
        next.replicaStopped(node, stopped, reason);
    }

    @Override
    public void failed(SimulatedNode node, Throwable cause) {
        next.failed(node, cause);
    }

    @Override
    public void cannotStart(SimulatedNode node, Throwable cause) {
        next.cannotStart(node, cause);
    }
}
