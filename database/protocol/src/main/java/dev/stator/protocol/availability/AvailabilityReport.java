package dev.stator.protocol.availability;

import dev.stator.model.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The histories of all nodes, merged. Counts are added up. The service was silent while at least
 * one router had an outage and no router can have answered.
 *
 * <p>The counts of a node that does not answer are missing. It is silent since the others last
 * heard it. Before that it is taken to have served whenever one of the answering nodes ran.
 */
public final class AvailabilityReport {
    /** The part of the requests, and of the time, that is to be served. */
    public static final double OBJECTIVE = 0.9999;

    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * @param isDamaged whether a part of its files could not be read
     */
    public record Node(
            String name,
            boolean isRouter,
            Answer answer,
            Counts total,
            List<Silence> silences,
            boolean isDamaged) {
        /** Returns when the node is known to have given no answers. */
        public Times outages() {
            return times(Silence.Cause::isOutage);
        }

        private Times times(Predicate<Silence.Cause> counts) {
            return Times.of(
                    silences.stream()
                            .filter(silence -> counts.test(silence.cause()))
                            .map(each -> new Times.Range(each.fromMillis(), each.toMillis())));
        }

        /** Returns when the node cannot have served. */
        private Times idle() {
            return times(cause -> cause.isOutage() || cause == Silence.Cause.ABSENT);
        }

        private Shares shares() {
            Shares shares = new Shares();

            silences.stream()
                    .sorted(Comparator.comparingInt(Silence::millionths))
                    .forEach(each ->
                            shares.set(
                                    each.fromMillis(),
                                    each.toMillis(),
                                    (double) each.millionths() / Silence.WHOLE));
            return shares;
        }
    }

    private final HistoryQuery query;
    private final Times.Range asked;
    private final Counts total = new Counts();
    private final Map<Integer, Counts> points = new HashMap<>();
    private final SubjectCounts subjects;
    private final List<Node> nodes = new ArrayList<>();

    /** What each answering node has said about those that it does not hear. */
    private final List<Map<String, Long>> witnesses = new ArrayList<>();

    private final Map<String, List<Shares>> zones = new TreeMap<>();
    private long cutBeforeSecond;

    public AvailabilityReport(HistoryQuery query, long nowMillis) {
        this.query = query;
        this.subjects = new SubjectCounts(query.listedKind());
        this.asked =
                new Times.Range(
                        query.fromSecond() * MILLIS_PER_SECOND,
                        Math.min(query.toSecond() * MILLIS_PER_SECOND, nowMillis));
    }

    /** Adds the {@linkplain NodeHistory#encode answer} of a node. */
    public void add(boolean isRouter, Bytes answer) {
        NodeHistory history = NodeHistory.decode(query, answer);
        Counts ofNode = new Counts();
        history.points()
                .forEach((step, counts) -> {
                    ofNode.add(counts);
                    points.computeIfAbsent(step, _ -> new Counts()).add(counts);
                });
        total.add(ofNode);
        subjects.add(history.subjects());
        witnesses.add(history.unheardSinceMillis());
        cutBeforeSecond = Math.max(cutBeforeSecond, history.cutBeforeSecond());
        nodes.add(
                new Node(
                        history.node(),
                        isRouter,
                        Answer.ANSWERED,
                        ofNode,
                        withinQuery(history.silences().stream()),
                        history.isDamaged()));
    }

    /** Adds a node that gave no history. Call it after all answers have been added. */
    public void addMissing(String name, boolean isRouter, Answer answer) {
        boolean isUnheard =
                answer == Answer.NO_ANSWER
                        && witnesses.stream().allMatch(witness -> witness.containsKey(name));
        Stream<Silence> silence =
                witnesses.stream()
                        .filter(_ -> isUnheard)
                        .map(witness -> witness.getOrDefault(name, Long.MAX_VALUE))
                        .sorted()
                        .limit(1)
                        .map(since -> new Silence(since, Long.MAX_VALUE, Silence.Cause.UNHEARD));
        nodes.add(new Node(name, isRouter, answer, new Counts(), withinQuery(silence), false));
    }

    /** The node that was added last stores replicas in this zone. */
    public void storesIn(String zone) {
        Shares shares = nodes.getLast().shares();
        if (nodes.getLast().answer() != Answer.ANSWERED) {
            shares.set(0, asked.toMillis(), 1);
        }
        zones.computeIfAbsent(zone, _ -> new ArrayList<>()).add(shares);
    }

    private List<Silence> withinQuery(Stream<Silence> silences) {
        return silences.map(each ->
                        each.between(
                                Math.max(each.fromMillis(), asked.fromMillis()),
                                Math.min(each.toMillis(), asked.toMillis())))
                .filter(each -> each.fromMillis() < each.toMillis())
                .toList();
    }

    public HistoryQuery query() {
        return query;
    }

    public Counts total() {
        return total;
    }

    /** Returns the counts of a step, which is numbered from 0. */
    public Counts point(int step) {
        return points.getOrDefault(step, new Counts());
    }

    public List<Map.Entry<Subject, Counts>> worstSubjects(int limit) {
        return subjects.worst(limit);
    }

    public List<Node> nodes() {
        return nodes;
    }

    /** Returns the second before which the report is not complete; 0 if it is. */
    public long cutBeforeSecond() {
        return cutBeforeSecond;
    }

    /** Returns when at least one router gave no answers. */
    public Times partlySilent() {
        return routers().map(Node::outages).reduce(Times.NONE, Times::or);
    }

    /** Returns when no router gave answers. */
    public Times silent() {
        Times unwitnessed = answering().map(Node::idle).reduce(Times::and).orElse(Times.NONE);
        return routers()
                .map(node ->
                        switch (node.answer()) {
                            case ANSWERED -> node.idle();
                            case NO_ANSWER -> node.idle().or(unwitnessed);
                            case OLDER -> Times.NONE;
                        })
                .reduce(partlySilent(), Times::and);
    }

    /** Returns what counts against the objective: silence, and partitions without a leader. */
    public Shares outage() {
        Shares outage = Shares.ofZones(zones.values());
        outage.set(asked.toMillis(), Long.MAX_VALUE, 0);
        silent().ranges().forEach(range -> outage.set(range.fromMillis(), range.toMillis(), 1));
        return outage;
    }

    /** Returns how much of the asked time at least one of the answering nodes has a record of. */
    public long measuredMillis() {
        Times unmeasured =
                answering()
                        .map(node ->
                                node.times(cause ->
                                        !cause.isOutage() && cause != Silence.Cause.LEADERLESS))
                        .reduce(Times::and)
                        .orElse(new Times(List.of(asked)));
        return Math.max(0, asked.toMillis() - asked.fromMillis() - unmeasured.millis());
    }

    private Stream<Node> routers() {
        return nodes.stream().filter(Node::isRouter);
    }

    private Stream<Node> answering() {
        return nodes.stream().filter(node -> node.answer() == Answer.ANSWERED);
    }
}
