package dev.stator.tools.rollout;

import dev.stator.interchange.json.Json;
import java.util.List;
import java.util.Set;

/**
 * How a node and those beside it worked just before its restart.
 *
 * @param figures of the node, and of the nodes that it is compared with
 * @param leaders those of them that led a partition of the test table
 * @param hasLed whether the node led any partition
 */
record NodeBaseline(Figures figures, Set<String> leaders, boolean hasLed) {
    static final NodeBaseline NONE = new NodeBaseline(Figures.NONE, Set.of(), false);

    Json toJson() {
        return new Json.Obj(
                List.of(
                        new Json.Member("Figures", figures.toJson()),
                        new Json.Member(
                                "Leaders",
                                new Json.Arr(
                                        leaders.stream()
                                                .sorted()
                                                .<Json>map(Json.Text::new)
                                                .toList())),
                        new Json.Member("HasLed", new Json.Raw(Boolean.toString(hasLed)))));
    }

    static NodeBaseline of(Json json) {
        return new NodeBaseline(
                Figures.of(json.member("Figures")),
                Set.copyOf(json.member("Leaders").texts("")),
                json.member("HasLed").text().equals("true"));
    }
}
