package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The answer of DescribeAvailability, for people to read. */
public final class AvailabilityTable {
    private static final String TALLY = "%10s %8s %10s %8s";
    private static final int NAME_WIDTH = 20;
    private static final int PERCENT_DIGITS = 3;

    /** Older silences of a node, or of the service, are only counted. */
    private static final int SILENCES_MAX = 10;

    private final Json answer;
    private final List<String> lines = new ArrayList<>();

    private AvailabilityTable(Json answer) {
        this.answer = answer;
    }

    /**
     * @param subjects the heading of the subjects, such as "table"
     */
    public static String of(String json, String subjects) {
        AvailabilityTable table = new AvailabilityTable(Json.parse(json));
        table.addSummary();
        table.addPoints();
        table.addSubjects(subjects);
        table.addSilences();
        return String.join(System.lineSeparator(), table.lines);
    }

    private void addSummary() {
        double objective = number(answer, "Objective");
        double silentSeconds = number(answer, "SilentSeconds");
        double measuredSeconds = number(answer, "MeasuredSeconds");
        boolean isMissed = silentSeconds > measuredSeconds * (1 - objective);
        for (String access : List.of("Reads", "Writes")) {
            Json tally = answer.member(access);
            isMissed |= requests(tally) > 0 && number(tally, "Availability") < objective;
        }
        List<String> gaps = gaps();
        String verdict = hasRequests(answer) ? "met" : "no requests";
        lines.add(
                "objective %s %% since %s: %s"
                        .formatted(
                                BigDecimal.valueOf(objective).movePointRight(2).toPlainString(),
                                time(answer, "From"),
                                isMissed
                                        ? "missed"
                                        : verdict + (gaps.isEmpty() ? "" : ", as far as known")));
        lines.add(summary("reads", answer.member("Reads")));
        lines.add(summary("writes", answer.member("Writes")));
        lines.add(
                "time    %s without an answer from any router, of %s measured"
                        .formatted(duration(silentSeconds), duration(measuredSeconds)));
        if (answer.member("LeaderlessSeconds").text().matches(".*[1-9].*")) {
            lines.add(
                    "        %s of it for partitions without a leader, by their share"
                            .formatted(duration(number(answer, "LeaderlessSeconds"))));
        }
        lines.addAll(gaps);
    }

    private static String summary(String name, Json tally) {
        if (requests(tally) == 0) {
            return "%-7s none".formatted(name);
        }
        return "%-7s %s of %d succeeded; %s failed, %s throttled; p50 %s ms, p99 %s ms"
                .formatted(
                        name,
                        percent(tally),
                        requests(tally),
                        tally.member("Failed").text(),
                        tally.member("Throttled").text(),
                        millis(tally, "P50Millis"),
                        millis(tally, "P99Millis"));
    }

    /** Returns a line for each reason why the figures are not complete. */
    private List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        for (Json node : answer.member("Nodes").list()) {
            AlarmLines.whyMissing(node)
                    .ifPresent(why -> gaps.add(why + ": its counts are missing"));
            if (node.member("Damaged").text().equals("true")) {
                gaps.add(
                        "node %s has damaged records in its history: they are left out"
                                .formatted(node.member("Name").text()));
            }
        }
        if (!answer.member("IncompleteBefore").text().isEmpty()) {
            gaps.add(
                    "incomplete before %s: the history is too large to read at once, or has reached its size limit"
                            .formatted(time(answer, "IncompleteBefore")));
        }
        return gaps;
    }

    private void addPoints() {
        List<Json> points =
                answer.member("Points").list().stream()
                        .filter(point ->
                                hasRequests(point)
                                        || number(point, "PartlySilentSeconds") > 0
                                        || number(point, "SilentSeconds") > 0)
                        .toList();
        if (points.isEmpty()) {
            return;
        }
        String step = duration(number(answer, "StepSeconds"));
        lines.add("");
        lines.add(heading(step + " from", NAME_WIDTH) + "  no answer");
        for (Json point : points) {
            double all = number(point, "SilentSeconds");
            double some = number(point, "PartlySilentSeconds");
            List<String> silent = new ArrayList<>();
            if (all > 0) {
                silent.add(duration(all) + " from any router");
            }
            if (some > all) {
                silent.add(duration(some - all) + " from some");
            }
            String row = row(time(point, "Time"), NAME_WIDTH, point);
            lines.add((row + "  " + String.join(", ", silent)).stripTrailing());
        }
    }

    private void addSubjects(String title) {
        List<Json> subjects = answer.member("Subjects").list();
        if (subjects.isEmpty()) {
            return;
        }
        int width = subjects.stream().mapToInt(each -> nameOf(each).length()).max().orElse(0);
        int nameWidth = Math.max(width, NAME_WIDTH);
        lines.add("");
        lines.add(heading(title, nameWidth));
        subjects.forEach(subject -> lines.add(row(nameOf(subject), nameWidth, subject)));
    }

    private static String nameOf(Json subject) {
        return (subject.member("Account").text() + " " + subject.member("Name").text()).strip();
    }

    private void addSilences() {
        int before = lines.size();
        addSilences("any router", answer);
        for (Json node : answer.member("Nodes").list()) {
            addSilences("node " + node.member("Name").text(), node);
        }
        if (lines.size() > before) {
            lines.add(before, "");
        }
    }

    private void addSilences(String who, Json holder) {
        List<Json> all = holder.member("Silences").list();
        int first = Math.max(0, all.size() - SILENCES_MAX);
        if (first > 0) {
            lines.add(
                    "no answer from %s %d times before these; --json lists them"
                            .formatted(who, first));
        }
        for (Json silence : all.subList(first, all.size())) {
            String cause =
                    switch (silence.member("Cause").text()) {
                        case "STOPPED" -> ": it was stopped";
                        case "DIED" -> ": it was killed, or its machine failed";
                        case "FROZEN" -> ": it was frozen";
                        case "NOT_READY" -> ": it was not ready";
                        case "UNHEARD" -> " so far: the others do not hear it";
                        default -> "";
                    };
            double seconds = number(silence, "To") - number(silence, "From");
            lines.add(
                    "no answer from %s at %s for %s%s"
                            .formatted(who, time(silence, "From"), duration(seconds), cause));
        }
    }

    private static String heading(String title, int width) {
        return padded(title, width)
                + TALLY.formatted("reads", "failed", "succeeded", "p99 ms")
                + TALLY.formatted("writes", "failed", "succeeded", "p99 ms");
    }

    private static String row(String name, int width, Json holder) {
        return padded(name, width) + cells(holder.member("Reads")) + cells(holder.member("Writes"));
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    private static String cells(Json tally) {
        return requests(tally) == 0
                ? TALLY.formatted(0, "-", "-", "-")
                : TALLY.formatted(
                        requests(tally),
                        tally.member("Failed").text(),
                        percent(tally),
                        millis(tally, "P99Millis"));
    }

    /** Rounds down, so that a single failure never reads as 100 %. */
    private static String percent(Json tally) {
        return new BigDecimal(tally.member("Availability").text())
                        .movePointRight(2)
                        .setScale(PERCENT_DIGITS, RoundingMode.DOWN)
                + " %";
    }

    private static String millis(Json tally, String member) {
        return String.format(Locale.ROOT, "%.1f", number(tally, member));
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

    private static boolean hasRequests(Json holder) {
        return requests(holder.member("Reads")) + requests(holder.member("Writes")) > 0;
    }

    private static long requests(Json tally) {
        return (long) number(tally, "Requests");
    }

    static String time(Json holder, String member) {
        return Instant.ofEpochSecond((long) number(holder, member)).toString();
    }

    private static double number(Json holder, String member) {
        return Double.parseDouble(holder.member(member).text());
    }
}
