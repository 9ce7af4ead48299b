package dev.stator.core.operations.api;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.Answer;
import java.util.List;

/** Answers {@link ListAlarmsRequest}. */
public record AlarmsResponse(List<Node> nodes) implements ApiResponse {
    /**
     * @param alarms those that fire, and those that have ended lately
     */
    public record Node(String name, Answer answer, List<Alarm> alarms) {}
}
