package dev.stator.tools.report;

import dev.stator.model.admin.MonitorCall.Alarm;
import dev.stator.model.admin.MonitorCall.Alarms;
import dev.stator.model.admin.MonitorCall.AskedNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the response of ListAlarms as text. */
public record AlarmLines(Alarms answer) {
    private static final int ENDED_MAX = 10;

    /** Returns whether every node has reported that no alarm fires. */
    public boolean isClear() {
        return answer.alarms().isEmpty() && missing().isEmpty();
    }

    private List<String> missing() {
        return answer.nodes().stream().flatMap(node -> whyMissing(node).stream()).toList();
    }

    static Optional<String> whyMissing(AskedNode node) {
        String name = "node " + node.name();
        return switch (node.answer()) {
            case "ANSWERED" -> Optional.empty();
            case "OLDER" -> Optional.of(name + " cannot be asked below feature level 9");
            default -> Optional.of(name + " does not answer");
        };
    }

    public String asText() {
        List<String> lines = new ArrayList<>();
        for (Alarm alarm : answer.alarms()) {
            lines.add(
                    "%s: %s since %s"
                            .formatted(
                                    alarm.severity().toLowerCase(Locale.ROOT),
                                    title(alarm),
                                    Instant.ofEpochSecond(alarm.since())));
            lines.add("  " + alarm.message());
            lines.add("  see " + alarm.page());
        }
        if (lines.isEmpty()) {
            lines.add("no alarm fires");
        }
        missing().forEach(why -> lines.add(why + ": its alarms are missing"));
        answer.ended().stream()
                .limit(ENDED_MAX)
                .forEach(alarm ->
                        lines.add(
                                "ended: %s from %s to %s"
                                        .formatted(
                                                title(alarm),
                                                Instant.ofEpochSecond(alarm.since()),
                                                Instant.ofEpochSecond(
                                                        alarm.until().orElseThrow()))));
        return String.join(System.lineSeparator(), lines);
    }

    /** Returns the name, the subject and the node of an alarm. */
    public static String title(Alarm alarm) {
        return "%s%s on node %s"
                .formatted(
                        alarm.name(),
                        alarm.subject().isEmpty() ? "" : " (" + alarm.subject() + ")",
                        alarm.nodes().isEmpty() ? alarm.node() : String.join(", ", alarm.nodes()));
    }
}
