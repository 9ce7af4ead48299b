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
 * Merges the histories of all nodes, and adds up their counts. The service had a total outage while
 * at least one router had an outage and no router can have answered.
 *
 * <p>The counts of a node that does not answer are missing. Its outage begins at its last contact
 * with the others. Before that, it is assumed to have served whenever one of the answering nodes
 * ran.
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
            QueryOutcome answer,
            RequestCounts total,
            List<Outage> outages,
            boolean isDamaged) {
        /** Returns when the node is known to have given no answers. */
        public TimeRanges downtime() {
            return times(Outage.Cause::isOutage);
        }

        private TimeRanges times(Predicate<Outage.Cause> counts) {
            return TimeRanges.of(
                    outages.stream()
                            .filter(outage -> counts.test(outage.cause()))
                            .map(each -> new TimeRanges.Range(each.fromMillis(), each.toMillis())));
        }

        /** Returns when the node cannot have served. */
        private TimeRanges idle() {
            return times(cause -> cause.isOutage() || cause == Outage.Cause.ABSENT);
        }

        private OutageShares shares() {
            OutageShares shares = new OutageShares();

            outages.stream()
                    .sorted(Comparator.comparingInt(Outage::millionths))
                    .forEach(each ->
                            shares.set(
                                    each.fromMillis(),
                                    each.toMillis(),
                                    (double) each.millionths() / Outage.ALL_PARTITIONS));
            return shares;
        }
    }

    private final HistoryQuery query;
    private final TimeRanges.Range asked;
    private final RequestCounts total = new RequestCounts();
    private final Map<Integer, RequestCounts> points = new HashMap<>();
    private final SubjectCounts subjects;
    private final List<Node> nodes = new ArrayList<>();

    /** For each answering node, the nodes that it cannot reach, and since when. */
    private final List<Map<String, Long>> unreachableReports = new ArrayList<>();

    private final Map<String, List<OutageShares>> zones = new TreeMap<>();
    private long incompleteBeforeSecond;

    public AvailabilityReport(HistoryQuery query, long nowMillis) {
        this.query = query;
        this.subjects = new SubjectCounts(query.listedKind());
        this.asked =
                new TimeRanges.Range(
                        query.fromSecond() * MILLIS_PER_SECOND,
                        Math.min(query.toSecond() * MILLIS_PER_SECOND, nowMillis));
    }

    /** Adds the {@linkplain NodeHistory#encode answer} of a node. */
    public void add(boolean isRouter, Bytes answer) {
        NodeHistory history = NodeHistory.decode(query, answer);
        RequestCounts ofNode = new RequestCounts();
        history.points()
                .forEach((step, counts) -> {
                    ofNode.add(counts);
                    points.computeIfAbsent(step, _ -> new RequestCounts()).add(counts);
                });
        total.add(ofNode);
        subjects.add(history.subjects());
        unreachableReports.add(history.unreachableSinceMillis());
        incompleteBeforeSecond = Math.max(incompleteBeforeSecond, history.incompleteBeforeSecond());
        nodes.add(
                new Node(
                        history.node(),
                        isRouter,
                        QueryOutcome.ANSWERED,
                        ofNode,
                        withinQuery(history.outages().stream()),
                        history.isDamaged()));
    }

    /** Adds a node that gave no history. Call it after all answers have been added. */
    public void addMissing(String name, boolean isRouter, QueryOutcome answer) {
        boolean isUnreachable =
                answer == QueryOutcome.NO_ANSWER
                        && unreachableReports.stream().allMatch(report -> report.containsKey(name));
        Stream<Outage> outage =
                unreachableReports.stream()
                        .filter(_ -> isUnreachable)
                        .map(report -> report.getOrDefault(name, Long.MAX_VALUE))
                        .sorted()
                        .limit(1)
                        .map(since -> new Outage(since, Long.MAX_VALUE, Outage.Cause.UNHEARD));
        nodes.add(
                new Node(name, isRouter, answer, new RequestCounts(), withinQuery(outage), false));
    }

    /** Records that the node that was added last stores replicas in this zone. */
    public void storesIn(String zone) {
        OutageShares shares = nodes.getLast().shares();
        if (nodes.getLast().answer() != QueryOutcome.ANSWERED) {
            shares.set(0, asked.toMillis(), 1);
        }
        zones.computeIfAbsent(zone, _ -> new ArrayList<>()).add(shares);
    }

    private List<Outage> withinQuery(Stream<Outage> outages) {
        return outages.map(each ->
                        each.between(
                                Math.max(each.fromMillis(), asked.fromMillis()),
                                Math.min(each.toMillis(), asked.toMillis())))
                .filter(each -> each.fromMillis() < each.toMillis())
                .toList();
    }

    public HistoryQuery query() {
        return query;
    }

    public RequestCounts total() {
        return total;
    }

    /** Returns the counts of a step, which is numbered from 0. */
    public RequestCounts point(int step) {
        return points.getOrDefault(step, new RequestCounts());
    }

    public List<Map.Entry<Subject, RequestCounts>> worstSubjects(int limit) {
        return subjects.worst(limit);
    }

    public List<Node> nodes() {
        return nodes;
    }

    /** Returns the second before which the report is not complete; 0 if it is. */
    public long incompleteBeforeSecond() {
        return incompleteBeforeSecond;
    }

    /** Returns when at least one router gave no answers. */
    public TimeRanges partialOutages() {
        return routers().map(Node::downtime).reduce(TimeRanges.NONE, TimeRanges::or);
    }

    /** Returns when no router gave answers. */
    public TimeRanges totalOutages() {
        TimeRanges unobserved =
                answering().map(Node::idle).reduce(TimeRanges::and).orElse(TimeRanges.NONE);
        return routers()
                .map(node ->
                        switch (node.answer()) {
                            case ANSWERED -> node.idle();
                            case NO_ANSWER -> node.idle().or(unobserved);
                            case OLDER -> TimeRanges.NONE;
                        })
                .reduce(partialOutages(), TimeRanges::and);
    }

    /**
     * Returns what counts against the objective: total outages, and partitions without a leader.
     */
    public OutageShares outage() {
        OutageShares outage = OutageShares.ofZones(zones.values());
        outage.set(asked.toMillis(), Long.MAX_VALUE, 0);
        totalOutages()
                .ranges()
                .forEach(range -> outage.set(range.fromMillis(), range.toMillis(), 1));
        return outage;
    }

    /** Returns how much of the asked time at least one of the answering nodes has a record of. */
    public long measuredMillis() {
        TimeRanges unmeasured =
                answering()
                        .map(node ->
                                node.times(cause ->
                                        !cause.isOutage() && cause != Outage.Cause.LEADERLESS))
                        .reduce(TimeRanges::and)
                        .orElse(new TimeRanges(List.of(asked)));
        return Math.max(0, asked.toMillis() - asked.fromMillis() - unmeasured.millis());
    }

    private Stream<Node> routers() {
        return nodes.stream().filter(Node::isRouter);
    }

    private Stream<Node> answering() {
        return nodes.stream().filter(node -> node.answer() == QueryOutcome.ANSWERED);
    }
}
