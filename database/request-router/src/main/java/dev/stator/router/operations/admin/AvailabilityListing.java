package dev.stator.router.operations.admin;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.MeasuredSubject;
import dev.stator.model.admin.MonitorCall.Quality;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.AvailabilityReport;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.OutageShares;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Tally;
import dev.stator.protocol.availability.TimeRanges;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Builds the answer of DescribeAvailability from the merged histories of the nodes. */
final class AvailabilityListing {
    private static final int MILLI_DIGITS = 3;
    private static final double MICROS_PER_MILLI = 1e3;

    private AvailabilityListing() {}

    static MonitorCall.Availability of(AvailabilityReport report, int subjectsMax) {
        HistoryQuery query = report.query();
        TimeRanges totalOutages = report.totalOutages();
        OutageShares outage = report.outage();
        long outageMillis = outage.millisWithin(0, Long.MAX_VALUE);
        List<MeasuredSubject> subjects =
                report.worstSubjects(subjectsMax).stream()
                        .map(each ->
                                new MeasuredSubject(
                                        each.getKey().account(),
                                        each.getKey().name(),
                                        tallies(each.getValue())))
                        .toList();
        return new MonitorCall.Availability(
                query.fromSecond(),
                query.toSecond(),
                query.stepSeconds(),
                AvailabilityReport.OBJECTIVE,
                Optional.of(report.incompleteBeforeSecond())
                        .filter(second -> second > query.fromSecond()),
                tallies(report.total()),
                seconds(report.measuredMillis()),
                seconds(outageMillis),
                Optional.of(seconds(outageMillis - totalOutages.millis())),
                points(report, outage),
                subjects,
                totalOutages.ranges().stream()
                        .map(range ->
                                outageOf(range.fromMillis(), range.toMillis(), Optional.empty()))
                        .toList(),
                report.nodes().stream()
                        .sorted(Comparator.comparing(AvailabilityReport.Node::name))
                        .map(AvailabilityListing::node)
                        .toList());
    }

    private static List<MonitorCall.Point> points(AvailabilityReport report, OutageShares outage) {
        HistoryQuery query = report.query();
        TimeRanges partialOutages = report.partialOutages();
        List<MonitorCall.Point> points = new ArrayList<>();
        for (int step = 0; step < query.points(); step++) {
            long second = query.fromSecond() + (long) step * query.stepSeconds();
            long fromMillis = TimeUnit.SECONDS.toMillis(second);
            long toMillis = TimeUnit.SECONDS.toMillis(second + query.stepSeconds());
            points.add(
                    new MonitorCall.Point(
                            second,
                            tallies(report.point(step)),
                            seconds(outage.millisWithin(fromMillis, toMillis)),
                            seconds(partialOutages.millisWithin(fromMillis, toMillis))));
        }
        return points;
    }

    private static MonitorCall.MeasuredNode node(AvailabilityReport.Node node) {
        List<MonitorCall.Silence> outages =
                node.outages().stream()
                        .filter(each -> each.cause().isOutage())
                        .map(each ->
                                outageOf(
                                        each.fromMillis(),
                                        each.toMillis(),
                                        Optional.of(each.cause().name())))
                        .toList();
        return new MonitorCall.MeasuredNode(
                new MonitorCall.AskedNode(node.name(), node.answer().name()),
                node.isRouter(),
                node.isDamaged(),
                tallies(node.total()),
                seconds(node.downtime().millis()),
                outages);
    }

    private static MonitorCall.Silence outageOf(
            long fromMillis, long toMillis, Optional<String> cause) {
        return new MonitorCall.Silence(seconds(fromMillis), seconds(toMillis), cause);
    }

    private static MonitorCall.Tallies tallies(RequestCounts counts) {
        return new MonitorCall.Tallies(
                tally(counts.of(Access.READ)), tally(counts.of(Access.WRITE)));
    }

    private static MonitorCall.Tally tally(Tally tally) {
        Optional<Quality> quality =
                tally.requests() == 0
                        ? Optional.empty()
                        : Optional.of(
                                new Quality(
                                        tally.availability(),
                                        rounded(tally.percentileMillis(0.5)),
                                        rounded(tally.percentileMillis(0.99))));
        return new MonitorCall.Tally(tally.requests(), tally.failed(), tally.throttled(), quality);
    }

    private static double rounded(double millis) {
        return Math.rint(millis * MICROS_PER_MILLI) / MICROS_PER_MILLI;
    }

    private static BigDecimal seconds(long millis) {
        return BigDecimal.valueOf(millis, MILLI_DIGITS).stripTrailingZeros();
    }
}
