package dev.stator.spec;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage.ChangeMembers;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Turns what passes the ports of one group's replicas into {@link RoleStep}s. */
final class RoleRecorder {
    private final GroupId group;
    private final List<RoleStep> steps = new ArrayList<>();
    private final Map<Ballot, Set<NodeId>> promises = new HashMap<>();
    private final Map<NodeId, Monitor> watches = new HashMap<>();

    RoleRecorder(GroupId group) {
        this.group = group;
    }

    List<RoleStep> steps() {
        return List.copyOf(steps);
    }

    /** The same for all runs of a node. */
    ShardMonitor monitorOf(NodeId node) {
        return watches.computeIfAbsent(node, Monitor::new);
    }

    private final class Monitor implements ShardMonitor {
        private final NodeId self;
        private Ballot promised = Ballot.NONE;
        private boolean hasLog;
        private boolean hasItems;
        private long baseLsn;
        private long flushedLsn;

        /** Whether the present event is the arrival of a LogStart. */
        private boolean mayStartLog;

        private boolean leads;

        /** The last ballot in which the replica has led, and what was recorded of that. */
        private Ballot led = Ballot.NONE;

        private long ballotStartLsn;
        private long proposedLsn;
        private long committedLsn;
        private long truncateLsn;

        Monitor(NodeId self) {
            this.self = self;
        }

        @Override
        public void written(GroupId of, ReplicaRecord record) {
            if (!of.equals(group)) {
                return;
            }
            switch (record) {
                case ReplicaRecord.Progress(GroupRecord.Promised(Ballot ballot)) -> {
                    promised = ballot;
                    promises.computeIfAbsent(ballot, _ -> new TreeSet<>()).add(self);
                }
                case ReplicaRecord.Progress(GroupRecord.Appended(List<LogEntry> entries)) -> {
                    if (promised.owner().equals(self)) {
                        proposes(promised, entries);
                    } else {
                        steps.add(new RoleStep.Appended(self, promised, entries.getLast().lsn()));
                    }
                }
                case ReplicaRecord.Hosted hosted -> hosts(hosted.state());
                case ReplicaRecord.Dropped dropped when hasLog -> {
                    steps.add(new RoleStep.Forgot(self, dropped.removal().orElseThrow().lsn()));
                    hasLog = false;
                    hasItems = false;
                    leads = false;
                    baseLsn = 0;
                    flushedLsn = 0;
                }
                default -> {}
            }
        }

        private void hosts(GroupRecord.Checkpoint state) {
            hasLog = true;
            promised = state.promised();
            hasItems |= promised.equals(Ballot.NONE); // A first member has an empty store.
            if (mayStartLog) {
                steps.add(new RoleStep.StartedLog(self, promised, state.baseLsn()));
            }
        }

        /** An entry is proposed when it is written or sent, whichever comes first. */
        private void proposes(Ballot ballot, List<LogEntry> entries) {
            for (LogEntry entry : entries) {
                if (entry.ballot().equals(ballot)
                        && (!ballot.equals(led) || entry.lsn() > proposedLsn)) {
                    proposedLsn = entry.lsn();
                    steps.add(
                            switch (entry.kind()) {
                                case BALLOT_START -> begins(ballot, entry.lsn());
                                case COMMAND -> new RoleStep.Proposed(self, entry.lsn());
                                case CONFIGURATION ->
                                        new RoleStep.Configured(self, Configuration.of(entry));
                            });
                }
            }
        }

        private RoleStep begins(Ballot ballot, long lsn) {
            led = ballot;
            ballotStartLsn = lsn;
            committedLsn = 0;
            truncateLsn = 0;
            Set<NodeId> voters = new TreeSet<>(promises.getOrDefault(ballot, Set.of()));
            return new RoleStep.Led(self, ballot, lsn, voters);
        }

        private void commits(long lsn) {
            if (lsn >= ballotStartLsn && lsn > committedLsn) {
                committedLsn = lsn;
                steps.add(new RoleStep.Committed(self, lsn));
            }
        }

        @Override
        public void arriving(Envelope envelope) {
            switch (envelope.message()) {
                case ChangeMembers(GroupId of, var members) when of.equals(group) && leads ->
                        steps.add(new RoleStep.Asked(self, members));
                case Message.Replication(GroupId of, GroupMessage.LogStart _) ->
                        mayStartLog = of.equals(group);
                default -> {}
            }
        }

        @Override
        public void leaving(Envelope envelope) {
            if (envelope.message() instanceof Message.Replication(GroupId of, var message)
                    && of.equals(group)) {
                sends(envelope.to().node(), message);
            }
        }

        private void sends(NodeId to, GroupMessage message) {
            switch (message) {
                case GroupMessage.Accept accept -> {
                    commits(accept.committedLsn());
                    proposes(accept.ballot(), accept.entries());
                    if (accept.truncateLsn() > truncateLsn) {
                        truncateLsn = accept.truncateLsn();
                        steps.add(new RoleStep.AllowedCut(self, truncateLsn));
                    }
                }
                case GroupMessage.Accepted(Ballot ballot, long lsn, long _, long flushed, long _) ->
                        steps.add(new RoleStep.Confirmed(self, ballot, lsn, flushed));
                case GroupMessage.Behind(Ballot ballot, long _, long flushed) when hasLog ->
                        steps.add(new RoleStep.Confirmed(self, ballot, 0, flushed));
                case GroupMessage.LogStart start ->
                        steps.add(new RoleStep.SentLogStart(self, to, start.lsn()));
                default -> {}
            }
        }

        @Override
        public void storeDurable(Map<Long, StorePosition> positions) {
            long lsn = positions.getOrDefault(group.value(), StorePosition.NONE).appliedLsn();
            if (hasItems && lsn > flushedLsn) {
                flushedLsn = lsn;
                steps.add(new RoleStep.Flushed(self, lsn));
            }
        }

        @Override
        public void eventEnded(Supplier<List<ReplicaStatus>> replicas) {
            mayStartLog = false;
            leads = false;
            for (ReplicaStatus status : replicas.get()) {
                if (hasLog && status.group().equals(group)) {
                    stands(status);
                }
            }
        }

        private void stands(ReplicaStatus status) {
            leads = status.leads();
            if (leads) {
                commits(status.committedLsn());
            }
            if (status.hasItems() != hasItems) {
                hasItems = status.hasItems();
                steps.add(
                        hasItems
                                ? new RoleStep.Installed(self, promised, status.baseLsn())
                                : new RoleStep.LostItems(self));
            }
            if (status.baseLsn() > baseLsn) {
                baseLsn = status.baseLsn();
                steps.add(new RoleStep.Cut(self, baseLsn));
            }
        }
    }
}
