package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * The answer of ListNodes.
 *
 * @param heardBy the node whose view this is, where the control plane was not asked
 */
public record NodePage(List<Node> nodes, Optional<String> heardBy) {
    /** A node, by the names of its members in JSON. */
    public record Node(Json fields) {
        String text(String name) {
            return fields.member(name).text();
        }

        long number(String name) {
            return fields.member(name).number();
        }

        List<String> roles() {
            return fields.member("Roles").texts("");
        }

        String name() {
            return text("Name");
        }

        /** Servers of earlier versions tell only the state. */
        boolean answers() {
            return fields.member("Answers").isPresent()
                    ? text("Answers").equals("true")
                    : !text("State").equals("AWAY");
        }

        boolean toldItsReplicas() {
            return fields.member("WholeReplicas").isPresent();
        }
    }

    public static NodePage of(String json) {
        Json page = Json.parse(json);
        return new NodePage(
                page.member("Nodes").list().stream().map(Node::new).toList(),
                Optional.of(page.member("HeardBy")).filter(Json::isPresent).map(Json::text));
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
