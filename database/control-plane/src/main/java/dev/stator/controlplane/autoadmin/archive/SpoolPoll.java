package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message.OrderSpool;
import dev.stator.protocol.messages.Message.SpoolReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the storage nodes their orders in rounds, and holds their latest reports.
 *
 * <p>A round remembers the archiver's status at the time when it was sent. Only that manifest is
 * compared with the round's reports. A later one may rightly be ahead of them, since a deposed
 * archiver can still publish.
 */
final class SpoolPoll {
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The interval between urgent rounds, which is multiplied by the number of nodes. */
    private static final long URGENT_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** An answer that takes longer is ignored. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * A node's report.
     *
     * @param askedNanos when its round was sent
     * @param statusBefore the status of an open epoch at that time
     */
    record SpoolAnswer(
            ArchiveReport report, long askedNanos, Optional<ArchiveStatus> statusBefore) {}

    private record SpoolRound(long askedNanos, Optional<ArchiveStatus> status) {}

    private final AdminContext context;
    private final long term;
    private final NavigableMap<Long, SpoolRound> rounds = new TreeMap<>();

    /** A removed node keeps its entry for the term, since its last objects may be uncompacted. */
    private final NavigableMap<NodeId, SpoolAnswer> answers = new TreeMap<>();

    private final NavigableSet<NodeId> contradicting = new TreeSet<>();
    private @Nullable List<ConfirmedUploads> confirmedUploads;

    SpoolPoll(AdminContext context, long term) {
        this.context = context;
        this.term = term;
    }

    /** Sends a round if one is due. */
    void ask(
            boolean isUrgent,
            Optional<ArchiveStatus> status,
            Function<ClusterNode, ArchiveOrders> orders) {
        long nowNanos = context.nowNanos();
        rounds.values().removeIf(round -> nowNanos - round.askedNanos() >= ANSWER_NANOS_MAX);
        if (!rounds.isEmpty()
                && nowNanos - rounds.lastEntry().getValue().askedNanos()
                        < (isUrgent
                                ? URGENT_NANOS * context.records().nodes().nodes().size()
                                : INTERVAL_NANOS)) {
            return;
        }
        long callId = context.newCallId();
        rounds.put(callId, new SpoolRound(nowNanos, status));
        for (ClusterNode node : storageNodes()) {
            context.send(
                    Address.admin(node.node()), new OrderSpool(term, callId, orders.apply(node)));
        }
    }

    /** Returns the answer, unless it is late or a later one is known. */
    Optional<SpoolAnswer> onResponse(NodeId node, SpoolReported response) {
        SpoolRound round = rounds.get(response.callId());
        SpoolAnswer known = answers.get(node);
        if (round == null || (known != null && round.askedNanos() - known.askedNanos() <= 0)) {
            return Optional.empty();
        }
        SpoolAnswer answer = new SpoolAnswer(response.report(), round.askedNanos(), round.status());
        answers.put(node, answer);
        if (known == null || !known.report().uploads().equals(response.report().uploads())) {
            confirmedUploads = null;
        }
        if (response.report().scrubRequests().contradictions().isEmpty()) {
            contradicting.remove(node);
        } else {
            contradicting.add(node);
        }
        return Optional.of(answer);
    }

    Optional<SpoolAnswer> answerOf(NodeId node) {
        return Optional.ofNullable(answers.get(node));
    }

    List<ClusterNode> storageNodes() {
        return context.records().nodes().nodes().stream()
                .filter(node -> node.has(NodeRole.STORAGE))
                .toList();
    }

    /** Returns the storage nodes that are not down. */
    List<NodeId> reachableNodes() {
        return storageNodes().stream()
                .map(ClusterNode::node)
                .filter(node -> !context.failures().isDown(node))
                .toList();
    }

    List<ConfirmedUploads> confirmedUploads() {
        if (confirmedUploads == null) {
            confirmedUploads =
                    List.copyOf(
                            answers.entrySet().stream()
                                    .map(entry ->
                                            new ConfirmedUploads(
                                                    entry.getKey(),
                                                    entry.getValue().report().uploads()))
                                    .toList());
        }
        return confirmedUploads;
    }

    List<Contradiction> contradictions() {
        if (contradicting.isEmpty()) {
            return List.of();
        }
        return reachableNodes().stream()
                .flatMap(node -> answerOf(node).stream())
                .flatMap(answer -> answer.report().scrubRequests().contradictions().stream())
                .toList();
    }
}
