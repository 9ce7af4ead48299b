package dev.stator.router.routing;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sends one request to several nodes, and collects the answer of each. */
final class NodePoll implements PendingCall, CallAttempts.Owner {
    /** Twice a lease: a node that takes longer leads nothing. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RouterCore core;
    private final List<ClusterNode> nodes;
    private final Consumer<List<NodeAnswer>> receiver;

    /** Empty for a node that will not answer. Never iterated. */
    private final Map<NodeId, Optional<AdminResponse>> answers = new HashMap<>();

    private boolean ended;

    NodePoll(RouterCore core, List<ClusterNode> nodes, Consumer<List<NodeAnswer>> receiver) {
        this.core = core;
        this.nodes = nodes;
        this.receiver = receiver;
    }

    void start(AdminRequest.ToEachNode request) {
        for (ClusterNode node : nodes) {
            // Use the timeout of writes, because that of reads would expire before the poll's own.
            long callId = core.adminAttempts(true).begin(node.node(), this, core.nowNanos());
            core.send(
                    new Envelope(
                            core.self(),
                            Address.admin(node.node()),
                            new AdminCall(callId, request)));
        }
        core.taskQueue().after(TIMEOUT_NANOS, () -> end(Optional.empty()));
    }

    void answered(NodeId node, AdminResponse response) {
        record(node, Optional.of(response));
    }

    @Override
    public void unanswered(NodeId node, boolean certainlyLost) {
        record(node, Optional.empty());
    }

    private void record(NodeId node, Optional<AdminResponse> answer) {
        answers.put(node, answer);
        if (answers.size() == nodes.size()) {
            end(Optional.empty());
        }
    }

    /** The request is out of time, which does not show that the remaining nodes are down. */
    @Override
    public void expire() {
        end(Optional.of(new AdminResponse.Failed(RouterErrors.NO_ANSWER_IN_TIME)));
    }

    private void end(Optional<AdminResponse> ofTheRest) {
        if (!ended) {
            ended = true;
            receiver.accept(
                    nodes.stream()
                            .map(node ->
                                    new NodeAnswer(
                                            node, answers.getOrDefault(node.node(), ofTheRest)))
                            .toList());
            answers.clear(); // The timer keeps this poll for a while.
        }
    }
}
