package dev.stator.router.operations.admin;

import dev.stator.model.admin.WatchCall;
import dev.stator.model.admin.WatchCall.MeasuredSubject;
import dev.stator.model.admin.WatchCall.Quality;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.AvailabilityReport;
import dev.stator.protocol.availability.Counts;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.Shares;
import dev.stator.protocol.availability.Tally;
import dev.stator.protocol.availability.Times;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Makes the answer of DescribeAvailability from the merged histories of the nodes. */
final class AvailabilityListing {
    private static final int MILLI_DIGITS = 3;
    private static final double MICROS_PER_MILLI = 1e3;

    private AvailabilityListing() {}

    static WatchCall.Availability of(AvailabilityReport report, int subjectsMax) {
        HistoryQuery query = report.query();
        Times silent = report.silent();
        Shares outage = report.outage();
        long outageMillis = outage.millisWithin(0, Long.MAX_VALUE);
        List<MeasuredSubject> subjects =
                report.worstSubjects(subjectsMax).stream()
                        .map(each ->
                                new MeasuredSubject(
                                        each.getKey().account(),
                                        each.getKey().name(),
                                        tallies(each.getValue())))
                        .toList();
        return new WatchCall.Availability(
                query.fromSecond(),
                query.toSecond(),
                query.stepSeconds(),
                AvailabilityReport.OBJECTIVE,
                Optional.of(report.cutBeforeSecond()).filter(cut -> cut > query.fromSecond()),
                tallies(report.total()),
                seconds(report.measuredMillis()),
                seconds(outageMillis),
                Optional.of(seconds(outageMillis - silent.millis())),
                points(report, outage),
                subjects,
                silent.ranges().stream()
                        .map(range ->
                                silence(range.fromMillis(), range.toMillis(), Optional.empty()))
                        .toList(),
                report.nodes().stream()
                        .sorted(Comparator.comparing(AvailabilityReport.Node::name))
                        .map(AvailabilityListing::node)
                        .toList());
    }

    private static List<WatchCall.Point> points(AvailabilityReport report, Shares silent) {
        HistoryQuery query = report.query();
        Times partly = report.partlySilent();
        List<WatchCall.Point> points = new ArrayList<>();
        for (int step = 0; step < query.points(); step++) {
            long second = query.fromSecond() + (long) step * query.stepSeconds();
            long fromMillis = TimeUnit.SECONDS.toMillis(second);
            long toMillis = TimeUnit.SECONDS.toMillis(second + query.stepSeconds());
            points.add(
                    new WatchCall.Point(
                            second,
                            tallies(report.point(step)),
                            seconds(silent.millisWithin(fromMillis, toMillis)),
                            seconds(partly.millisWithin(fromMillis, toMillis))));
        }
        return points;
    }

    private static WatchCall.MeasuredNode node(AvailabilityReport.Node node) {
        List<WatchCall.Silence> silences =
                node.silences().stream()
                        .filter(each -> each.cause().isOutage())
                        .map(each ->
                                silence(
                                        each.fromMillis(),
                                        each.toMillis(),
                                        Optional.of(each.cause().name())))
                        .toList();
        return new WatchCall.MeasuredNode(
                new WatchCall.AskedNode(node.name(), node.answer().name()),
                node.isRouter(),
                node.isDamaged(),
                tallies(node.total()),
                seconds(node.outages().millis()),
                silences);
    }

    private static WatchCall.Silence silence(
            long fromMillis, long toMillis, Optional<String> cause) {
        return new WatchCall.Silence(seconds(fromMillis), seconds(toMillis), cause);
    }

    private static WatchCall.Tallies tallies(Counts counts) {
        return new WatchCall.Tallies(tally(counts.of(Access.READ)), tally(counts.of(Access.WRITE)));
    }

    private static WatchCall.Tally tally(Tally tally) {
        Optional<Quality> quality =
                tally.requests() == 0
                        ? Optional.empty()
                        : Optional.of(
                                new Quality(
                                        tally.availability(),
                                        rounded(tally.percentileMillis(0.5)),
                                        rounded(tally.percentileMillis(0.99))));
        return new WatchCall.Tally(tally.requests(), tally.failed(), tally.throttled(), quality);
    }

    private static double rounded(double millis) {
        return Math.rint(millis * MICROS_PER_MILLI) / MICROS_PER_MILLI;
    }

    private static BigDecimal seconds(long millis) {
        return BigDecimal.valueOf(millis, MILLI_DIGITS).stripTrailingZeros();
    }
}
