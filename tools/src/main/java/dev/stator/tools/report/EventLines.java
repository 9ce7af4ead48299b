package dev.stator.tools.report;

import java.util.stream.Collectors;

/** The answer of ListEvents, for people to read: a line for each event. */
public final class EventLines {
    private EventLines() {}

    /**
     * @param json an object with the member Events, a list of objects
     */
    public static String of(String json) {
        return FlatObjects.of(json).stream()
                .map(event -> event.get("Time") + "  " + event.get("Event"))
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
