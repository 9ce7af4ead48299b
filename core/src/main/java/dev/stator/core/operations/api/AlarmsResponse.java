package dev.stator.core.operations.api;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Answers ListAlarms. */
public record AlarmsResponse(List<Node> nodes) implements ApiResponse {
    /**
     * @param alarms those that fire, and those that have ended lately
     */
    public record Node(String name, Answer answer, List<Alarm> alarms) {}

    /** An alarm as the first of its nodes has raised it. */
    public record Raised(Alarm alarm, List<String> nodes) {}

    /** Returns each alarm once, however many nodes have raised it at the same time. */
    public Stream<Raised> raised() {
        Map<List<?>, List<Raised>> byCause = new LinkedHashMap<>();
        for (Node node : nodes) {
            for (Alarm alarm : node.alarms()) {
                List<?> cause =
                        List.of(
                                alarm.name(),
                                alarm.subject(),
                                alarm.fires(),
                                alarm.isOfItsNode() ? node.name() : "");
                List<Raised> known = byCause.computeIfAbsent(cause, _ -> new ArrayList<>());
                known.stream()
                        .filter(each ->
                                each.alarm.overlaps(alarm) && !each.nodes.contains(node.name()))
                        .findFirst()
                        .ifPresentOrElse(
                                same -> same.nodes.add(node.name()),
                                () ->
                                        known.add(
                                                new Raised(
                                                        alarm,
                                                        new ArrayList<>(List.of(node.name())))));
            }
        }
        return byCause.values().stream().flatMap(List::stream);
    }
}
