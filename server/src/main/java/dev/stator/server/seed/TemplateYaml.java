package dev.stator.server.seed;

import dev.stator.interchange.Shown;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a CloudFormation template in YAML as the JSON that it stands for: {@code !Sub x} becomes
 * {@code {"Fn::Sub":"x"}}. Scalars stay text. An alias shares the node of its anchor, so the tree
 * takes no more memory than the text does, and whoever walks it has to bound the walk.
 */
final class TemplateYaml {
    private static final int DEPTH_MAX = 100;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Set<String> NULLS = Set.of("", "~", "null");

    private final Iterator<Event> events;
    private final String file;
    private final Map<String, JsonNode> anchors = new HashMap<>();

    private TemplateYaml(String text, String file) {
        // The library fails where a surrogate pair crosses the end of its buffer.
        LoadSettings settings = LoadSettings.builder().setBufferSize(text.length() + 1).build();
        events = new Parse(settings).parseString(text).iterator();
        this.file = file;
    }

    static JsonNode read(String text, String file) throws SeedException {
        try {
            return new TemplateYaml(text, file).document();
        } catch (MarkedYamlEngineException e) {
            throw new SeedException(
                    file + line(e.getProblemMark()) + ": not YAML: " + e.getProblem());
        } catch (YamlEngineException e) {
            throw new SeedException(file + ": not YAML: " + e.getMessage());
        }
    }

    private JsonNode document() throws SeedException {
        JsonNode root = NODES.nullNode();
        while (events.hasNext()) {
            if (events.next() instanceof NodeEvent first) {
                JsonNode next = value(first, 0);
                if (root.isNull()) {
                    root = next;
                } else if (!next.isNull()) {
                    throw refusal(first, "a second YAML document begins; give each its own file");
                }
            }
        }
        return root;
    }

    private JsonNode value(NodeEvent event, int depth) throws SeedException {
        if (depth > DEPTH_MAX) {
            throw refusal(event, "nested deeper than " + DEPTH_MAX + " levels");
        }
        if (event instanceof AliasEvent alias) {
            String name = alias.getAlias().getValue();
            JsonNode known = anchors.get(name);
            if (known == null) {
                throw refusal(event, "no anchor &" + Shown.text(name) + " ends before its alias");
            }
            return known;
        }
        JsonNode node;
        if (event instanceof ScalarEvent scalar) {
            boolean isNull = scalar.isPlain() && NULLS.contains(scalar.getValue());
            node =
                    tagged(
                            scalar.getTag(),
                            isNull ? NODES.nullNode() : NODES.stringNode(scalar.getValue()));
        } else {
            node =
                    tagged(
                            ((CollectionStartEvent) event).getTag(),
                            event instanceof MappingStartEvent ? mapping(depth) : sequence(depth));
        }
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
        return node;
    }

    private ObjectNode mapping(int depth) throws SeedException {
        ObjectNode members = NODES.objectNode();
        while (events.next() instanceof NodeEvent key) {
            String name = value(key, depth + 1).asString("");
            members.set(name, value((NodeEvent) events.next(), depth + 1));
        }
        return members;
    }

    private ArrayNode sequence(int depth) throws SeedException {
        ArrayNode elements = NODES.arrayNode();
        while (events.next() instanceof NodeEvent element) {
            elements.add(value(element, depth + 1));
        }
        return elements;
    }

    private static JsonNode tagged(Optional<String> tag, JsonNode argument) {
        if (tag.isEmpty() || !tag.get().matches("!.+")) {
            return argument;
        }
        String name = tag.get().substring(1);
        boolean hasPrefix = !name.equals("Ref") && !name.equals("Condition");
        return NODES.objectNode().set(hasPrefix ? "Fn::" + name : name, argument);
    }

    private SeedException refusal(Event event, String problem) {
        return new SeedException(file + line(event.getStartMark()) + ": " + problem);
    }

    private static String line(Optional<Mark> mark) {
        return mark.map(at -> ":" + (at.getLine() + 1)).orElse("");
    }
}
