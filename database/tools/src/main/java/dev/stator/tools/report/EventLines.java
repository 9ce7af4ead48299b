package dev.stator.tools.report;

import dev.stator.model.admin.ControlCall.Events;
import java.util.stream.Collectors;

/** Formats the response of ListEvents, one line for each event. */
public final class EventLines {
    private EventLines() {}

    public static String of(Events answer) {
        return answer.events().stream()
                .map(event -> event.time() + "  " + event.event())
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
