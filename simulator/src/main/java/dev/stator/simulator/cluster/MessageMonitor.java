package dev.stator.simulator.cluster;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.HashMap;
import java.util.Map;

/** Counts the protocols' rare events from the messages that arrive. */
final class MessageMonitor {
    /** After this time, other routers recover a transaction. */
    private static final long STALLED_NANOS = 5_000_000_000L;

    private final Simulation simulation;

    /** The first Prepare of each transaction. The map is never iterated. */
    private final Map<TransactionId, FirstPrepare> prepared = new HashMap<>();

    private record FirstPrepare(SimulatedNode node, long atNanos) {}

    MessageMonitor(Simulation simulation) {
        this.simulation = simulation;
    }

    void delivered(SimulatedNode sender, Message message) {
        switch (message) {
            case Message.Replication(var _, GroupMessage inner) -> replication(sender, inner);
            case Message.BetweenNodes(NodeMessage inner) -> betweenNodes(inner);
            case SnapshotMessage.SnapshotChunk chunk -> {
                if (chunk.index() == 0) {
                    happened(RareEvent.SNAPSHOT_SENT);
                }
                if (chunk.index() == 0
                        && chunk.span().filter(span -> !span.from().isStart()).isPresent()) {
                    happened(RareEvent.SNAPSHOT_RESUMED);
                }
                if (!chunk.hasRows() && !chunk.writes().isEmpty()) {
                    happened(RareEvent.SNAPSHOT_FOLLOWS_LOG);
                }
                if (chunk.last()) {
                    happened(RareEvent.SNAPSHOT_COMPLETE);
                }
            }
            case IndexMessage.LogEntries page when !page.entries().isEmpty() ->
                    happened(RareEvent.RECORDS_OF_OTHER_MEMBER);
            case SnapshotMessage.SnapshotRefused _ -> happened(RareEvent.SNAPSHOT_REFUSED);
            case SplitMessage.SplitDecided decided ->
                    happened(decided.lsn() == 0 ? RareEvent.SPLIT_DECLINED : RareEvent.SPLIT_MADE);
            case Message.PartitionAnswer(var _, PartitionResponse.Moved _) ->
                    happened(RareEvent.ROUTER_TOLD_OF_SPLIT);
            case Message.PartitionAnswer(var _, PartitionResponse.Indeterminate()) ->
                    happened(RareEvent.OUTCOME_UNKNOWN);
            case Message.PartitionAnswer(var _, PartitionResponse.ConditionFailed _) ->
                    happened(RareEvent.CONDITION_FAILED);
            case Message.PartitionCall(var _, var _, PartitionRequest.Prepare prepare, var _) ->
                    prepared.putIfAbsent(
                            prepare.intent().id(), new FirstPrepare(sender, simulation.nowNanos()));
            case Message.PartitionCall(var _, var _, PartitionRequest.Finish finish, var _) ->
                    finished(sender, finish);
            default -> {}
        }
    }

    private void finished(SimulatedNode sender, PartitionRequest.Finish finish) {
        FirstPrepare by = prepared.get(finish.transaction());
        boolean recovered =
                by != null
                        && (by.node() != sender
                                || by.atNanos() + STALLED_NANOS < simulation.nowNanos());
        if (recovered) {
            happened(
                    finish.commit()
                            ? RareEvent.TRANSACTION_COMPLETED_LATER
                            : RareEvent.TRANSACTION_GIVEN_UP_LATER);
        }
    }

    private void replication(SimulatedNode sender, GroupMessage message) {
        switch (message) {
            case GroupMessage.PreVoteAnswer answer -> {
                if (answer.leaderHealthy()) {
                    happened(RareEvent.LEADER_HEARD_BY_OTHERS);
                }
            }
            case GroupMessage.Refusal refusal -> refusal(sender, refusal);
            case GroupMessage.Fetched fetched -> {
                if (!fetched.entries().isEmpty()) {
                    happened(RareEvent.LOG_ADOPTED);
                    long end = fetched.fromLsn() + fetched.entries().size() - 1;
                    if (end < fetched.lastLsn()) {
                        happened(RareEvent.LOG_ADOPTED_IN_PARTS);
                    }
                }
            }
            case GroupMessage.Behind _ -> happened(RareEvent.MEMBER_BEHIND);
            case GroupMessage.Resigned _ -> happened(RareEvent.RESIGNED);
            case GroupMessage.Readmission _ -> happened(RareEvent.MEMBER_READMITTED);
            case GroupMessage.Removed _ -> happened(RareEvent.MEMBER_REMOVED);
            case GroupMessage.Accept accept -> {
                if (accept.truncateLsn() > 0) {
                    happened(RareEvent.LOG_CUT);
                }
            }
            case GroupMessage.LogStart _ -> happened(RareEvent.LOG_REPLICA_STARTED);
            case GroupMessage.PreVote _,
                    GroupMessage.StoreEmpty _,
                    GroupMessage.LeadershipTransfer _,
                    GroupMessage.Prepare _,
                    GroupMessage.Promise _,
                    GroupMessage.Fetch _,
                    GroupMessage.Accepted _,
                    GroupMessage.LogLost _,
                    GroupMessage.Left _ -> {}
        }
    }

    private void refusal(SimulatedNode sender, GroupMessage.Refusal refusal) {
        if (refusal.promised().isAbove(refusal.ballot())) {
            happened(RareEvent.REFUSED_FOR_BALLOT);
        } else if (refusal.leaseHeld()) {
            long leaseNanos = sender.cluster().setup().timing().leaseNanos();
            boolean justStarted = sender.starts() > 1 && sender.upNanos() < leaseNanos;
            happened(justStarted ? RareEvent.SILENT_AFTER_START : RareEvent.REFUSED_FOR_LEASE);
        }
    }

    private void betweenNodes(NodeMessage message) {
        switch (message) {
            case NodeMessage.Heartbeat heartbeat -> {
                if (!heartbeat.steppedDown().isEmpty()) {
                    happened(RareEvent.LEADERSHIP_CEDED);
                }
            }
            case NodeMessage.HeartbeatAnswer answer -> {
                if (!answer.withdrawn().isEmpty()) {
                    happened(RareEvent.LEASE_WITHDRAWN);
                }
            }
        }
    }

    private void happened(RareEvent event) {
        simulation.happened(event);
    }
}
