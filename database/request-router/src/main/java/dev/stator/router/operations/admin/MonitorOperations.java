package dev.stator.router.operations.admin;

import dev.stator.model.admin.MonitorCall.DescribeAvailability;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.availability.AvailabilityReport;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.QueryOutcome;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Answers DescribeAvailability. Each process answers for itself, so no quorum is needed. */
final class MonitorOperations {
    private static final int SUBJECTS_MAX = 1_000;
    private static final long DEFAULT_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final int DEFAULT_POINTS_MAX = 300;
    private static final List<Integer> DEFAULT_STEPS =
            List.of(10, 30, 300, 900, 1_800, 3_600, 10_800, 21_600, 43_200);

    /** How far a client's clock may lag when it requests the whole recent history. */
    private static final int CLOCK_SLACK_SECONDS = 60;

    private MonitorOperations() {}

    /** Returns why a node has not answered what it was asked. */
    static QueryOutcome missing(NodeAnswer answer) {
        return answer.response().filter(Compatibility.NO_HEALTH_YET::equals).isPresent()
                ? QueryOutcome.OLDER
                : QueryOutcome.NO_ANSWER;
    }

    static void describe(DescribeAvailability call, OperationContext context) {
        CallMembers.bounded("Account", call.account(), Subject.NAME_LENGTH_MAX);
        CallMembers.bounded("Name", call.name(), Subject.NAME_LENGTH_MAX);
        CallMembers.bounded("Node", call.node(), Subject.NAME_LENGTH_MAX);
        CallMembers.within("Subjects", call.subjects(), 0, SUBJECTS_MAX);
        long nowMillis = context.arrivedAtMillis();
        HistoryQuery query = query(call, TimeUnit.MILLISECONDS.toSeconds(nowMillis));
        context.askEachNode(
                new AdminRequest.DescribeHistory(query),
                answers -> {
                    AvailabilityReport report = new AvailabilityReport(query, nowMillis);
                    merge(selected(answers, call.node()), report);
                    context.answer(
                            new OperatorResponse<>(
                                    call, AvailabilityListing.of(report, call.subjects())));
                });
    }

    /** A single answer is that of the embedded cluster, which stands for each of its nodes. */
    private static List<NodeAnswer> selected(List<NodeAnswer> answers, String node) {
        if (node.isEmpty() || answers.size() == 1) {
            return answers;
        }
        List<NodeAnswer> selected =
                answers.stream().filter(answer -> answer.node().name().equals(node)).toList();
        if (selected.isEmpty()) {
            throw invalid("No node is called '%s'".formatted(node));
        }
        return selected;
    }

    private static void merge(List<NodeAnswer> answers, AvailabilityReport report) {
        for (NodeAnswer answer : answers) {
            if (answer.response().orElse(null) instanceof AdminResponse.History(var encoded)) {
                report.add(isRouter(answer), encoded);
                addZone(answer, report);
            }
        }
        for (NodeAnswer answer : answers) {
            if (!(answer.response().orElse(null) instanceof AdminResponse.History)) {
                report.addMissing(answer.node().name(), isRouter(answer), missing(answer));
                addZone(answer, report);
            }
        }
    }

    private static void addZone(NodeAnswer answer, AvailabilityReport report) {
        if (answer.node().has(NodeRole.STORAGE)) {
            report.storesIn(answer.node().zone());
        }
    }

    private static boolean isRouter(NodeAnswer answer) {
        return answer.node().roles().has(NodeRole.ROUTER);
    }

    /** Fills in the defaults, limits the time to what is kept, and widens it to whole steps. */
    static HistoryQuery query(DescribeAvailability call, long nowSecond) {
        Subject.Kind measure = measure(call.measure());
        long to = Math.clamp(call.to().orElse(Long.MAX_VALUE), 0, nowSecond + 1);
        long given = call.from().orElse(to - DEFAULT_SECONDS);
        long from =
                Math.max(
                        given < 0 ? nowSecond + given : given,
                        nowSecond - HistoryQuery.KEPT_SECONDS);
        if (from >= to) {
            throw invalid("From must be before To and the present, and To within the last 90 days");
        }
        boolean isRecent = from >= nowSecond - HistoryQuery.RECENT_SECONDS - CLOCK_SLACK_SECONDS;
        int step = call.stepSeconds().orElseGet(() -> defaultStep(to - from, isRecent));
        boolean isByPeriods = step % HistoryQuery.PERIOD_SECONDS == 0;
        if (step <= 0 || step > HistoryQuery.KEPT_SECONDS || !(isByPeriods || isRecent)) {
            throw invalid(
                    "StepSeconds must be from 1 s to 90 days, and a multiple of 300 for more than the last 2 hours");
        }
        boolean selects = !call.account().isEmpty() || !call.name().isEmpty();
        boolean isOfTables = selects && measure == Subject.Kind.SERVICE;
        HistoryQuery query =
                new HistoryQuery(
                        from - from % step,
                        isByPeriods
                                ? HistoryQuery.periodOf(to - 1) + HistoryQuery.PERIOD_SECONDS
                                : to,
                        step,
                        isOfTables ? Subject.Kind.TABLE : measure,
                        call.account(),
                        call.name(),
                        call.subjects() > 0);
        if (query.points() > HistoryQuery.POINTS_MAX) {
            throw invalid(
                    "That would be %d points, and %d are allowed: take a longer step"
                            .formatted(query.points(), HistoryQuery.POINTS_MAX));
        }
        return query;
    }

    private static Subject.Kind measure(String word) {
        return switch (word) {
            case "SERVER" -> Subject.Kind.SERVICE;
            case "CANARY" -> Subject.Kind.CANARY;
            case "APPLICATION" -> Subject.Kind.APPLICATION;
            default -> throw invalid("Measure must be SERVER, CANARY or APPLICATION");
        };
    }

    private static int defaultStep(long seconds, boolean isRecent) {
        return DEFAULT_STEPS.stream()
                .filter(step -> isRecent || step >= HistoryQuery.PERIOD_SECONDS)
                .filter(step -> seconds / step <= DEFAULT_POINTS_MAX)
                .findFirst()
                .orElse(DEFAULT_STEPS.getLast());
    }

    private static ApiException invalid(String message) {
        return new ApiException(new ApiError.Validation(message));
    }
}
