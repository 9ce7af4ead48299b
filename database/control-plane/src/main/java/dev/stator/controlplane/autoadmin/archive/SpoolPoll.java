package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.archive.ArchiveAssignment.Vouched;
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
 * Sends the storage nodes their orders, round after round, and holds their latest reports.
 *
 * <p>A round remembers what the archivist had told when it was sent. Only that manifest is held
 * against the round's reports: a later one may rightly be ahead of them, since a deposed archivist
 * can still publish.
 */
final class SpoolPoll {
    static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** While somebody waits, rounds follow each other this closely for each node. */
    private static final long HURRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** An answer that takes longer is ignored. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * A node's report.
     *
     * @param askedNanos when its round was sent
     * @param statusBefore the status of an open epoch at that time
     */
    record Answer(ArchiveReport report, long askedNanos, Optional<ArchiveStatus> statusBefore) {}

    private record Round(long askedNanos, Optional<ArchiveStatus> status) {}

    private final AdminContext context;
    private final long term;
    private final NavigableMap<Long, Round> rounds = new TreeMap<>();

    /** A removed node keeps its entry for the tenure, since its last objects may be unfolded. */
    private final NavigableMap<NodeId, Answer> answers = new TreeMap<>();

    private final NavigableSet<NodeId> contradicting = new TreeSet<>();
    private @Nullable List<Vouched> vouched;

    SpoolPoll(AdminContext context, long term) {
        this.context = context;
        this.term = term;
    }

    /** Sends a round if one is due. */
    void ask(
            boolean hurries,
            Optional<ArchiveStatus> status,
            Function<ClusterNode, ArchiveOrders> orders) {
        long nowNanos = context.nowNanos();
        rounds.values().removeIf(round -> nowNanos - round.askedNanos() >= ANSWER_NANOS_MAX);
        if (!rounds.isEmpty()
                && nowNanos - rounds.lastEntry().getValue().askedNanos()
                        < (hurries
                                ? HURRIED_NANOS * context.records().nodes().nodes().size()
                                : EVERY_NANOS)) {
            return;
        }
        long callId = context.newCallId();
        rounds.put(callId, new Round(nowNanos, status));
        for (ClusterNode node : storageNodes()) {
            context.send(
                    Address.admin(node.node()), new OrderSpool(term, callId, orders.apply(node)));
        }
    }

    /** Returns the answer, unless it is late or a later one is known. */
    Optional<Answer> told(NodeId node, SpoolReported told) {
        Round round = rounds.get(told.callId());
        Answer known = answers.get(node);
        if (round == null || (known != null && round.askedNanos() - known.askedNanos() <= 0)) {
            return Optional.empty();
        }
        Answer answer = new Answer(told.report(), round.askedNanos(), round.status());
        answers.put(node, answer);
        if (known == null || !known.report().uploads().equals(told.report().uploads())) {
            vouched = null;
        }
        if (told.report().doubts().contradictions().isEmpty()) {
            contradicting.remove(node);
        } else {
            contradicting.add(node);
        }
        return Optional.of(answer);
    }

    Optional<Answer> answerOf(NodeId node) {
        return Optional.ofNullable(answers.get(node));
    }

    List<ClusterNode> storageNodes() {
        return context.records().nodes().nodes().stream()
                .filter(node -> node.has(NodeRole.STORAGE))
                .toList();
    }

    /** Returns the storage nodes that are not away. */
    List<NodeId> presentNodes() {
        return storageNodes().stream()
                .map(ClusterNode::node)
                .filter(node -> !context.failures().isAway(node))
                .toList();
    }

    List<Vouched> vouched() {
        if (vouched == null) {
            vouched =
                    List.copyOf(
                            answers.entrySet().stream()
                                    .map(entry ->
                                            new Vouched(
                                                    entry.getKey(),
                                                    entry.getValue().report().uploads()))
                                    .toList());
        }
        return vouched;
    }

    List<Contradiction> contradictions() {
        if (contradicting.isEmpty()) {
            return List.of();
        }
        return presentNodes().stream()
                .flatMap(node -> answerOf(node).stream())
                .flatMap(answer -> answer.report().doubts().contradictions().stream())
                .toList();
    }
}
