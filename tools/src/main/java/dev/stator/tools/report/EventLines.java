package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.stream.Collectors;

/** The answer of ListEvents, for people to read: a line for each event. */
public final class EventLines {
    private EventLines() {}

    /**
     * @param json an object with the member Events, a list of objects
     */
    public static String of(String json) {
        return Json.parse(json).member("Events").list().stream()
                .map(event -> event.member("Time").text() + "  " + event.member("Event").text())
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
