package dev.stator.tools.report;

import dev.stator.model.admin.MonitorCall.Availability;
import dev.stator.model.admin.MonitorCall.MeasuredNode;
import dev.stator.model.admin.MonitorCall.MeasuredSubject;
import dev.stator.model.admin.MonitorCall.Point;
import dev.stator.model.admin.MonitorCall.Quality;
import dev.stator.model.admin.MonitorCall.Silence;
import dev.stator.model.admin.MonitorCall.Tallies;
import dev.stator.model.admin.MonitorCall.Tally;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the response of DescribeAvailability as text. */
public final class AvailabilityTable {
    private static final String TALLY = "%10s %8s %10s %8s";
    private static final int NAME_WIDTH = 20;
    private static final int PERCENT_DIGITS = 3;

    /** Older outages of a node, or of the service, are only counted. */
    private static final int OUTAGES_MAX = 10;

    private final Availability answer;
    private final List<String> lines = new ArrayList<>();

    private AvailabilityTable(Availability answer) {
        this.answer = answer;
    }

    /**
     * @param subjects the heading of the subjects, such as "table"
     */
    public static String of(Availability answer, String subjects) {
        AvailabilityTable table = new AvailabilityTable(answer);
        table.addSummary();
        table.addPoints();
        table.addSubjects(subjects);
        table.addOutages();
        return String.join(System.lineSeparator(), table.lines);
    }

    private void addSummary() {
        double objective = answer.objective();
        double outageSeconds = answer.silentSeconds().doubleValue();
        double measuredSeconds = answer.measuredSeconds().doubleValue();
        boolean isMissed = outageSeconds > measuredSeconds * (1 - objective);
        for (Tally tally : List.of(answer.total().reads(), answer.total().writes())) {
            isMissed |=
                    tally.quality()
                            .filter(quality -> quality.availability() < objective)
                            .isPresent();
        }
        List<String> gaps = gaps();
        String verdict = hasRequests(answer.total()) ? "met" : "no requests";
        lines.add(
                "objective %s %% since %s: %s"
                        .formatted(
                                BigDecimal.valueOf(objective).movePointRight(2).toPlainString(),
                                Instant.ofEpochSecond(answer.from()),
                                isMissed
                                        ? "missed"
                                        : verdict + (gaps.isEmpty() ? "" : ", as far as known")));
        lines.add(summary("reads", answer.total().reads()));
        lines.add(summary("writes", answer.total().writes()));
        lines.add(
                "time    %s without an answer from any router, of %s measured"
                        .formatted(duration(outageSeconds), duration(measuredSeconds)));
        answer.leaderlessSeconds()
                .filter(seconds -> seconds.signum() != 0)
                .ifPresent(seconds ->
                        lines.add(
                                "        %s of it for partitions without a leader, by their share"
                                        .formatted(duration(seconds.doubleValue()))));
        lines.addAll(gaps);
    }

    private static String summary(String name, Tally tally) {
        if (tally.quality().isEmpty()) {
            return "%-7s none".formatted(name);
        }
        Quality quality = tally.quality().get();
        return "%-7s %s of %d succeeded; %s failed, %s throttled; p50 %s ms, p99 %s ms"
                .formatted(
                        name,
                        percent(quality),
                        tally.requests(),
                        tally.failed(),
                        tally.throttled(),
                        millis(quality.p50Millis()),
                        millis(quality.p99Millis()));
    }

    /** Returns a line for each reason why the figures are not complete. */
    private List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        for (MeasuredNode node : answer.nodes()) {
            AlarmLines.whyMissing(node.asked())
                    .ifPresent(why -> gaps.add(why + ": its counts are missing"));
            if (node.damaged()) {
                gaps.add(
                        "node %s has damaged records in its history: they are left out"
                                .formatted(node.asked().name()));
            }
        }
        if (answer.incompleteBefore().isPresent()) {
            gaps.add(
                    "incomplete before %s: the history is too large to read at once, or has reached its size limit"
                            .formatted(Instant.ofEpochSecond(answer.incompleteBefore().get())));
        }
        return gaps;
    }

    private void addPoints() {
        List<Point> points =
                answer.points().stream()
                        .filter(point ->
                                hasRequests(point.tallies())
                                        || point.partlySilentSeconds().doubleValue() > 0
                                        || point.silentSeconds().doubleValue() > 0)
                        .toList();
        if (points.isEmpty()) {
            return;
        }
        String step = duration((double) answer.stepSeconds());
        lines.add("");
        lines.add(heading(step + " from", NAME_WIDTH) + "  no answer");
        for (Point point : points) {
            double all = point.silentSeconds().doubleValue();
            double some = point.partlySilentSeconds().doubleValue();
            List<String> outages = new ArrayList<>();
            if (all > 0) {
                outages.add(duration(all) + " from any router");
            }
            if (some > all) {
                outages.add(duration(some - all) + " from some");
            }
            String row =
                    row(
                            Instant.ofEpochSecond(point.time()).toString(),
                            NAME_WIDTH,
                            point.tallies());
            lines.add((row + "  " + String.join(", ", outages)).stripTrailing());
        }
    }

    private void addSubjects(String title) {
        List<MeasuredSubject> subjects = answer.subjects();
        if (subjects.isEmpty()) {
            return;
        }
        int width = subjects.stream().mapToInt(each -> nameOf(each).length()).max().orElse(0);
        int nameWidth = Math.max(width, NAME_WIDTH);
        lines.add("");
        lines.add(heading(title, nameWidth));
        subjects.forEach(subject -> lines.add(row(nameOf(subject), nameWidth, subject.tallies())));
    }

    private static String nameOf(MeasuredSubject subject) {
        return (subject.account() + " " + subject.name()).strip();
    }

    private void addOutages() {
        int before = lines.size();
        addOutages("any router", answer.silences());
        for (MeasuredNode node : answer.nodes()) {
            addOutages("node " + node.asked().name(), node.silences());
        }
        if (lines.size() > before) {
            lines.add(before, "");
        }
    }

    private void addOutages(String who, List<Silence> all) {
        int first = Math.max(0, all.size() - OUTAGES_MAX);
        if (first > 0) {
            lines.add(
                    "no answer from %s %d times before these; --json lists them"
                            .formatted(who, first));
        }
        for (Silence outage : all.subList(first, all.size())) {
            String cause =
                    switch (outage.cause().orElse("")) {
                        case "STOPPED" -> ": it was stopped";
                        case "DIED" -> ": it was killed, or its machine failed";
                        case "FROZEN" -> ": it was frozen";
                        case "NOT_READY" -> ": it was not ready";
                        case "UNHEARD" -> " so far: the others get no messages from it";
                        default -> "";
                    };
            double seconds = outage.to().doubleValue() - outage.from().doubleValue();
            lines.add(
                    "no answer from %s at %s for %s%s"
                            .formatted(
                                    who,
                                    Instant.ofEpochSecond(outage.from().longValue()),
                                    duration(seconds),
                                    cause));
        }
    }

    private static String heading(String title, int width) {
        return padded(title, width)
                + TALLY.formatted("reads", "failed", "succeeded", "p99 ms")
                + TALLY.formatted("writes", "failed", "succeeded", "p99 ms");
    }

    private static String row(String name, int width, Tallies tallies) {
        return padded(name, width) + cells(tallies.reads()) + cells(tallies.writes());
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    private static String cells(Tally tally) {
        return tally.quality()
                .map(quality ->
                        TALLY.formatted(
                                tally.requests(),
                                tally.failed(),
                                percent(quality),
                                millis(quality.p99Millis())))
                .orElse(TALLY.formatted(0, "-", "-", "-"));
    }

    /** Rounds down, so that a single failure never reads as 100 %. */
    private static String percent(Quality quality) {
        return BigDecimal.valueOf(quality.availability())
                        .movePointRight(2)
                        .setScale(PERCENT_DIGITS, RoundingMode.DOWN)
                + " %";
    }

    private static String millis(double millis) {
        return String.format(Locale.ROOT, "%.1f", millis);
    }

    private static String duration(double seconds) {
        long whole = Math.round(seconds);
        if (seconds < 120) {
            return seconds == whole ? whole + " s" : String.format(Locale.ROOT, "%.1f s", seconds);
        }
        return whole < 7_200
                ? whole / 60 + " min" + (whole % 60 == 0 ? "" : " " + whole % 60 + " s")
                : whole / 3_600
                        + " h"
                        + (whole / 60 % 60 == 0 ? "" : " " + whole / 60 % 60 + " min");
    }

    private static boolean hasRequests(Tallies tallies) {
        return tallies.reads().requests() + tallies.writes().requests() > 0;
    }
}
