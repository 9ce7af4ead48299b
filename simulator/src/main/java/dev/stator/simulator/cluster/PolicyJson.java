package dev.stator.simulator.cluster;

import dev.stator.interchange.json.Json;
import dev.stator.model.policy.Policy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives the JSON of a policy to the real grammar, in place of the server's reader. */
public final class PolicyJson {
    private PolicyJson() {}

    public static Policy compile(String name, Policy.Kind kind, String json) {
        return Policy.of(name, kind, plain(Json.parse(json)));
    }

    private static Object plain(Json json) {
        return switch (json) {
            case Json.Obj(List<Json.Member> members) -> {
                Map<String, Object> map = new LinkedHashMap<>();
                members.forEach(member -> map.put(member.name(), plain(member.value())));
                yield map;
            }
            case Json.Arr(List<Json> elements) -> elements.stream().map(PolicyJson::plain).toList();
            case Json.Text _, Json.Raw _ -> json.text();
        };
    }
}
