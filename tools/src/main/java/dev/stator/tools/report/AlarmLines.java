package dev.stator.tools.report;

import static dev.stator.tools.report.AvailabilityTable.time;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The answer of ListAlarms. */
public record AlarmLines(Json answer) {
    private static final int ENDED_MAX = 10;

    public static AlarmLines of(String json) {
        return new AlarmLines(Json.parse(json));
    }

    /** Returns whether every node has said that no alarm fires. */
    public boolean isCalm() {
        return answer.member("Alarms").list().isEmpty() && missing().isEmpty();
    }

    private List<String> missing() {
        return answer.member("Nodes").list().stream()
                .flatMap(node -> whyMissing(node).stream())
                .toList();
    }

    static Optional<String> whyMissing(Json node) {
        String name = "node " + node.member("Name").text();
        return switch (node.member("Answer").text()) {
            case "ANSWERED" -> Optional.empty();
            case "OLDER" -> Optional.of(name + " cannot be asked below feature level 9");
            default -> Optional.of(name + " does not answer");
        };
    }

    public String forPeople() {
        List<String> lines = new ArrayList<>();
        for (Json alarm : answer.member("Alarms").list()) {
            lines.add(
                    "%s: %s since %s"
                            .formatted(
                                    alarm.member("Severity").text().toLowerCase(Locale.ROOT),
                                    title(alarm),
                                    time(alarm, "Since")));
            lines.add("  " + alarm.member("Message").text());
            lines.add("  see " + alarm.member("Page").text());
        }
        if (lines.isEmpty()) {
            lines.add("no alarm fires");
        }
        missing().forEach(why -> lines.add(why + ": its alarms are missing"));
        answer.member("Ended").list().stream()
                .limit(ENDED_MAX)
                .forEach(alarm ->
                        lines.add(
                                "ended: %s from %s to %s"
                                        .formatted(
                                                title(alarm),
                                                time(alarm, "Since"),
                                                time(alarm, "Until"))));
        return String.join(System.lineSeparator(), lines);
    }

    /** Returns the name, the subject and the node of an alarm. */
    public static String title(Json alarm) {
        String subject = alarm.member("Subject").text();
        List<String> nodes = alarm.member("Nodes").list().stream().map(Json::text).toList();
        return "%s%s on node %s"
                .formatted(
                        alarm.member("Name").text(),
                        subject.isEmpty() ? "" : " (" + subject + ")",
                        nodes.isEmpty() ? alarm.member("Node").text() : String.join(", ", nodes));
    }
}
