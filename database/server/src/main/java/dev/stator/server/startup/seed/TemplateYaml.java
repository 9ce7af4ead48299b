package dev.stator.server.startup.seed;

import dev.stator.interchange.DisplayText;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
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
 * {@code {"Fn::Sub":"x"}}. A scalar is a number or boolean only where that prints as the same text.
 * An alias shares the node of its anchor, so the tree takes little more memory than the text does,
 * and callers must bound their traversal of it. The library resolves merge keys only in its own
 * tree, and without a bound.
 */
final class TemplateYaml {
    private static final int DEPTH_MAX = 100;

    /** Bounds the members that merge keys copy, and the mappings that they name. */
    private static final int MERGED_MAX = 20_000;

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}(\\.\\d{1,18})?");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Set<String> NULLS = Set.of("", "~", "null");

    private final Iterator<Event> events;
    private final String file;
    private final Map<String, JsonNode> anchors = new HashMap<>();
    private int merged;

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
                throw refusal(
                        event, "no anchor &" + DisplayText.text(name) + " ends before its alias");
            }
            return known;
        }
        JsonNode node;
        if (event instanceof ScalarEvent scalar) {
            String text = scalar.getValue();
            node = tagged(scalar.getTag(), scalar.isPlain() ? plain(text) : NODES.stringNode(text));
        } else {
            node =
                    tagged(
                            ((CollectionStartEvent) event).getTag(),
                            event instanceof MappingStartEvent ? mapping(depth) : sequence(depth));
        }
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
        return node;
    }

    /** Returns the value of a scalar without quotes. */
    static JsonNode plain(String text) {
        if (NULLS.contains(text)) {
            return NODES.nullNode();
        }
        if (text.equals("true") || text.equals("false")) {
            return NODES.booleanNode(text.equals("true"));
        }
        return NUMBER.matcher(text).matches() && new BigDecimal(text).toString().equals(text)
                ? NODES.numberNode(new BigDecimal(text))
                : NODES.stringNode(text);
    }

    /** Reads a mapping. Its own members override merged ones, wherever the merge key stands. */
    private ObjectNode mapping(int depth) throws SeedException {
        ObjectNode members = NODES.objectNode();
        ObjectNode inherited = NODES.objectNode();
        while (events.next() instanceof NodeEvent key) {
            String name = value(key, depth + 1).asString("");
            JsonNode value = value((NodeEvent) events.next(), depth + 1);
            if (name.equals("<<") && key instanceof ScalarEvent scalar && scalar.isPlain()) {
                merge(key, value, inherited);
            } else {
                members.set(name, value);
            }
        }
        return inherited.isEmpty() ? members : inherited.setAll(members);
    }

    /**
     * Applies a merge key. In a list, the first mapping wins. A member that two merge keys give is
     * rejected, because YAML parsers disagree on which one wins.
     */
    private void merge(Event key, JsonNode value, ObjectNode inherited) throws SeedException {
        Set<String> seen = new HashSet<>();
        for (JsonNode source : value.isArray() ? value : List.of(value)) {
            if (!source.isObject()) {
                throw refusal(key, "the merge key << takes a mapping or a list of mappings");
            }
            merged += 1 + source.size();
            if (merged > MERGED_MAX) {
                throw refusal(key, "merge keys copy more than " + MERGED_MAX + " members");
            }
            for (Map.Entry<String, JsonNode> member : source.properties()) {
                if (seen.add(member.getKey())
                        && inherited.replace(member.getKey(), member.getValue()) != null) {
                    throw refusal(
                            key,
                            "two merge keys give %s; write <<: [*first, *second]"
                                    .formatted(DisplayText.text(member.getKey())));
                }
            }
        }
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
