package dev.stator.core.operations.nodes;

import dev.stator.core.availability.Answer;
import dev.stator.core.availability.AvailabilityReport;
import dev.stator.core.availability.HistoryQuery;
import dev.stator.core.availability.Subject;
import dev.stator.core.operations.api.AlarmsResponse;
import dev.stator.core.operations.api.AvailabilityResponse;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.OperationContext.NodeAnswer;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeRole;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** DescribeAvailability and ListAlarms. Each process answers for itself, so no quorum is needed. */
public final class WatchOperations {
    private static final long DEFAULT_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final int DEFAULT_POINTS_MAX = 300;
    private static final List<Integer> DEFAULT_STEPS =
            List.of(10, 30, 300, 900, 1_800, 3_600, 10_800, 21_600, 43_200);

    /** A client's clock may be behind by so much when it asks for all that is recent. */
    private static final int CLOCK_SLACK_SECONDS = 60;

    private WatchOperations() {}

    public static void listAlarms(OperationContext context) {
        context.askEachNode(
                new AdminRequest.ListAlarms(),
                answers ->
                        context.answer(
                                new AlarmsResponse(
                                        answers.stream().map(WatchOperations::alarms).toList())));
    }

    private static AlarmsResponse.Node alarms(NodeAnswer answer) {
        return answer.response().orElse(null) instanceof AdminResponse.Alarms(var node, var alarms)
                ? new AlarmsResponse.Node(node, Answer.ANSWERED, alarms)
                : new AlarmsResponse.Node(answer.node().name(), missing(answer), List.of());
    }

    private static Answer missing(NodeAnswer answer) {
        return answer.response().filter(FeatureLevel.NO_HEALTH_YET::equals).isPresent()
                ? Answer.OLDER
                : Answer.NO_ANSWER;
    }

    public static void describe(DescribeAvailabilityRequest request, OperationContext context) {
        long nowMillis = context.arrivedAtMillis();
        HistoryQuery query = query(request, TimeUnit.MILLISECONDS.toSeconds(nowMillis));
        context.askEachNode(
                new AdminRequest.DescribeHistory(query),
                answers -> {
                    AvailabilityReport report = new AvailabilityReport(query, nowMillis);
                    merge(selected(answers, request.node()), report);
                    context.answer(new AvailabilityResponse(report, request.subjects()));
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
                place(answer, report);
            }
        }
        for (NodeAnswer answer : answers) {
            if (!(answer.response().orElse(null) instanceof AdminResponse.History)) {
                report.addMissing(answer.node().name(), isRouter(answer), missing(answer));
                place(answer, report);
            }
        }
    }

    private static void place(NodeAnswer answer, AvailabilityReport report) {
        if (answer.node().has(NodeRole.STORAGE)) {
            report.storesIn(answer.node().zone());
        }
    }

    private static boolean isRouter(NodeAnswer answer) {
        return answer.node().roles().has(NodeRole.ROUTER);
    }

    /** Fills in the defaults, limits the time to what is kept, and widens it to whole steps. */
    static HistoryQuery query(DescribeAvailabilityRequest request, long nowSecond) {
        long to = Math.min(request.toSecond().orElse(Long.MAX_VALUE), nowSecond + 1);
        long given = request.fromSecond().orElse(to - DEFAULT_SECONDS);
        long from =
                Math.max(
                        given < 0 ? nowSecond + given : given,
                        nowSecond - HistoryQuery.KEPT_SECONDS);
        if (from >= to) {
            throw invalid("From must be before To and the present, and To within the last 90 days");
        }
        boolean isRecent = from >= nowSecond - HistoryQuery.RECENT_SECONDS - CLOCK_SLACK_SECONDS;
        int step = request.stepSeconds().orElseGet(() -> defaultStep(to - from, isRecent));
        boolean isByPeriods = step % HistoryQuery.PERIOD_SECONDS == 0;
        if (step <= 0 || step > HistoryQuery.KEPT_SECONDS || !(isByPeriods || isRecent)) {
            throw invalid(
                    "StepSeconds must be from 1 s to 90 days, and a multiple of 300 for more than the last 2 hours");
        }
        boolean selects = !request.account().isEmpty() || !request.name().isEmpty();
        boolean isOfTables = selects && request.measure() == Subject.Kind.SERVICE;
        HistoryQuery query =
                new HistoryQuery(
                        from - from % step,
                        isByPeriods
                                ? HistoryQuery.periodOf(to - 1) + HistoryQuery.PERIOD_SECONDS
                                : to,
                        step,
                        isOfTables ? Subject.Kind.TABLE : request.measure(),
                        request.account(),
                        request.name(),
                        request.subjects() > 0);
        if (query.points() > HistoryQuery.POINTS_MAX) {
            throw invalid(
                    "That makes %d points, and %d are allowed: take a longer step"
                            .formatted(query.points(), HistoryQuery.POINTS_MAX));
        }
        return query;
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
