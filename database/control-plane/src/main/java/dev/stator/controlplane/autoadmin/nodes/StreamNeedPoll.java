package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.StreamRepairMessage.AskNeed;
import dev.stator.protocol.messages.StreamRepairMessage.NeedReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks every shard that has replicas whether it may still need stream records of a node. Tasks run
 * one at a time, and so do polls.
 */
final class StreamNeedPoll {
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final AdminContext context;
    private @Nullable Poll poll;

    /**
     * @param unanswered the asked nodes, by call id
     */
    private record Poll(SequencedMap<Long, NodeId> unanswered, Consumer<Optional<NodeId>> then) {}

    StreamNeedPoll(AdminContext context) {
        this.context = context;
    }

    /**
     * @param then gets a node that may need the records or has not answered; empty if there is none
     */
    void ask(NodeId leaving, Consumer<Optional<NodeId>> then) {
        SequencedMap<Long, NodeId> unanswered = new TreeMap<>();
        poll = new Poll(unanswered, then);
        NodeOccupancy occupancy = new NodeOccupancy(context);
        for (ClusterNode node :
                NodeList.with(NodeRole.STORAGE, context.records().nodes().nodes())) {
            for (int shard = 0;
                    shard < GroupId.SHARDS_MAX && !occupancy.isEmpty(node.node());
                    shard++) {
                long callId = context.newCallId();
                unanswered.put(callId, node.node());
                context.send(
                        Address.storage(node.node()),
                        new AskNeed(callId, new GroupId(shard), leaving));
            }
        }
        context.after(
                ANSWER_NANOS_MAX,
                () -> {
                    if (!unanswered.isEmpty()) {
                        onResponse(new NeedReported(unanswered.firstEntry().getKey(), true));
                    }
                });
    }

    void onResponse(NeedReported answer) {
        Poll open = poll;
        NodeId node = open == null ? null : open.unanswered().remove(answer.callId());
        if (open != null && node != null && (answer.isNeeded() || open.unanswered().isEmpty())) {
            poll = null;
            open.then().accept(answer.isNeeded() ? Optional.of(node) : Optional.empty());
        }
    }
}
