package dev.stator.tools.report;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The answer of ListNodes.
 *
 * @param heardBy the node whose view this is, where the control plane was not asked
 */
public record NodePage(List<Node> nodes, Optional<String> heardBy) {
    /** A node, by the names of its members in JSON. */
    public record Node(Map<String, String> fields) {
        String text(String name) {
            return fields.getOrDefault(name, "");
        }

        long number(String name) {
            return Long.parseLong(fields.getOrDefault(name, "0"));
        }

        String name() {
            return text("Name");
        }

        /** Servers of earlier versions tell only the state. */
        boolean answers() {
            return fields.containsKey("Answers")
                    ? text("Answers").equals("true")
                    : !text("State").equals("AWAY");
        }

        boolean toldItsReplicas() {
            return fields.containsKey("WholeReplicas");
        }
    }

    public static NodePage of(String json) {
        List<Map<String, String>> objects = FlatObjects.of(json);
        return new NodePage(
                objects.stream()
                        .filter(fields -> fields.containsKey("Name"))
                        .map(Node::new)
                        .toList(),
                objects.stream()
                        .flatMap(fields -> Stream.ofNullable(fields.get("HeardBy")))
                        .findAny());
    }

    /** Says in one clause whom the asked node hears. */
    String hearing() {
        String self = heardBy.orElse("");
        List<String> heard =
                nodes.stream()
                        .filter(node -> node.answers() && !node.name().equals(self))
                        .map(Node::name)
                        .toList();
        List<String> unheard =
                nodes.stream().filter(node -> !node.answers()).map(Node::name).toList();
        return "node %s hears %s%s"
                .formatted(
                        self,
                        heard.isEmpty() ? "no other node" : String.join(", ", heard),
                        unheard.isEmpty()
                                ? ""
                                : "; it does not hear " + String.join(", ", unheard));
    }
}
