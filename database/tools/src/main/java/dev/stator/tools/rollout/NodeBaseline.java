package dev.stator.tools.rollout;

import dev.stator.interchange.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How a node and those beside it worked just before its restart.
 *
 * @param figures of the node, and of the nodes that it is compared with
 * @param leaders those of them that led a partition of the test table
 * @param hasLed whether the node led any partition
 * @param refusalRates see {@link Refusals#usualRates}
 */
record NodeBaseline(
        Figures figures, Set<String> leaders, boolean hasLed, Map<String, Double> refusalRates) {
    static final NodeBaseline NONE = new NodeBaseline(Figures.NONE, Set.of(), false, Map.of());

    NodeBaseline withRefusalRates(Map<String, Double> rates) {
        return new NodeBaseline(figures, leaders, hasLed, rates);
    }

    Json toJson() {
        return new Json.Obj(
                List.of(
                        new Json.Member("Figures", figures.toJson()),
                        Progress.texts("Leaders", leaders.stream().sorted().toList()),
                        new Json.Member(
                                "Refused",
                                new Json.Obj(
                                        refusalRates.entrySet().stream()
                                                .map(it ->
                                                        Progress.number(it.getKey(), it.getValue()))
                                                .toList())),
                        new Json.Member("HasLed", new Json.Raw(Boolean.toString(hasLed)))));
    }

    static NodeBaseline of(Json json) {
        Json refused = json.member("Refused");
        Map<String, Double> rates = new TreeMap<>();
        Progress.members(refused)
                .forEach(it -> rates.put(it.name(), Progress.number(refused, it.name())));
        return new NodeBaseline(
                Figures.of(json.member("Figures")),
                Set.copyOf(json.member("Leaders").texts("")),
                json.member("HasLed").text().equals("true"),
                rates);
    }
}
