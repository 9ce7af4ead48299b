package dev.stator.server.config;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads YAML into nodes that know their lines. Scalars stay text, so that an account of zeros is
 * not taken for a number. The caller decides each value's type. Aliases, tags and a second document
 * are refused, because a reader of the file would overlook them.
 */
final class YamlDocument {
    private static final int DEPTH_MAX = 16;

    /** Matches YAML's standard tags, which are safe to ignore. */
    private static final String PLAIN_TAGS =
            "tag:yaml.org,2002:(str|int|float|bool|timestamp|map|seq)";

    private final Iterator<Event> events;
    private final String fileName;

    /**
     * A suffix for errors, which names an invisible character in the file as their likely cause.
     */
    private final String invisibleCharHint;

    private YamlDocument(String text, String fileName) {
        // The library fails where a surrogate pair crosses the end of its buffer.
        LoadSettings settings = LoadSettings.builder().setBufferSize(text.length() + 1).build();
        this.events = new Parse(settings).parseString(text).iterator();
        this.fileName = fileName;
        this.invisibleCharHint =
                text.contains("\u00a0") ? "; the file has a no-break space (U+00A0)" : "";
    }

    /** Returns the top-level mapping. An empty document is an empty mapping. */
    static YamlNode.Mapping parse(String text, String fileName) {
        return parseList(text, fileName, null);
    }

    /** Like {@link #parse}, but wraps a top-level list in a mapping with the given key. */
    static YamlNode.Mapping parseList(String text, String fileName, @Nullable String key) {
        YamlDocument document = new YamlDocument(text, fileName);
        try {
            return document.document(key);
        } catch (MarkedYamlEngineException e) {
            String advice =
                    e.getProblem().endsWith("but got {")
                            ? "; inside { } or [ ], write \"${NAME}\" in quotes"
                            : document.invisibleCharHint;
            throw new ConfigException(
                    fileName
                            + ":"
                            + line(e.getProblemMark())
                            + ": not YAML: "
                            + e.getProblem()
                            + advice);
        } catch (NumberFormatException _) {
            throw new ConfigException(fileName + ": not YAML: an escape \\U is beyond Unicode");
        } catch (YamlEngineException e) {
            throw new ConfigException(fileName + ": not YAML: " + e.getMessage());
        }
    }

    /**
     * Returns whether a valid document shows its own end: by a line of three dots, or its last
     * bracket.
     */
    private static boolean hasExplicitEnd(String text) {
        Iterator<Event> events = new YamlDocument(text, "").events;
        boolean isFirst = true;
        while (events.hasNext()) {
            Event event = events.next();
            if ((isFirst && event instanceof CollectionStartEvent start && start.isFlow())
                    || (event instanceof DocumentEndEvent end && end.isExplicit())) {
                return true;
            }
            isFirst &= !(event instanceof NodeEvent);
        }
        return false;
    }

    /** Returns a strict server's error for a valid document that may be truncated. */
    static Optional<String> strictErrorOf(String text, String fileName) {
        return hasExplicitEnd(text)
                ? Optional.empty()
                : Optional.of(
                        "%s:%d: the file may be cut short; a strict server needs a last line '...'"
                                .formatted(fileName, Math.max(1, text.lines().count())));
    }

    private YamlNode.Mapping document(@Nullable String listKey) {
        YamlNode.Mapping top = null;
        while (events.hasNext()) {
            if (events.next() instanceof NodeEvent first) {
                if (top != null) {
                    throw refuse(
                            first,
                            "expected one YAML document, here a second one begins; a line '...' must be the last");
                }
                YamlNode root = value(first, 0);
                if (listKey != null && root instanceof YamlNode.Sequence) {
                    root =
                            new YamlNode.Mapping(
                                    new LinkedHashMap<>(Map.of(listKey, root)), root.line());
                }
                if (!(root instanceof YamlNode.Mapping mapping)) {
                    throw refuse(first, "expected keys and values at the top level");
                }
                top = mapping;
            }
        }
        return top == null ? new YamlNode.Mapping(new LinkedHashMap<>(), 1) : top;
    }

    private YamlNode value(NodeEvent event, int depth) {
        if (depth > DEPTH_MAX) {
            throw refuse(event, "nested more than " + DEPTH_MAX + " levels deep");
        }
        Optional<String> tag =
                switch (event) {
                    case ScalarEvent scalar -> scalar.getTag();
                    case CollectionStartEvent start -> start.getTag();
                    default -> throw refuse(event, "aliases (*name) are not supported");
                };
        // The error does not quote the tag, which may be a secret that lacks its quotes.
        if (tag.isPresent() && !tag.get().matches(PLAIN_TAGS)) {
            throw refuse(
                    event,
                    "YAML tags (!name) are not supported; write ${NAME} for an environment variable, and quote a value that begins with !");
        }
        int line = line(event.getStartMark());
        if (event instanceof ScalarEvent scalar) {
            boolean isNull = tag.isEmpty() && scalar.isPlain() && scalar.getValue().equals("null");
            return new YamlNode.Scalar(isNull ? "" : scalar.getValue(), line);
        }
        return event instanceof MappingStartEvent
                ? new YamlNode.Mapping(entries(depth), line)
                : new YamlNode.Sequence(elements(depth), line);
    }

    private SequencedMap<String, YamlNode> entries(int depth) {
        SequencedMap<String, YamlNode> entries = new LinkedHashMap<>();
        while (events.next() instanceof NodeEvent name) {
            if (!(value(name, depth + 1) instanceof YamlNode.Scalar(String key, int _))) {
                throw refuse(name, "expected a key; templates such as {{name}} are not expanded");
            }
            if (entries.put(key, value((NodeEvent) events.next(), depth + 1)) != null) {
                throw refuse(name, "the key '" + key + "' is given twice");
            }
        }
        return entries;
    }

    private List<YamlNode> elements(int depth) {
        List<YamlNode> elements = new ArrayList<>();
        while (events.next() instanceof NodeEvent element) {
            elements.add(value(element, depth + 1));
        }
        return elements;
    }

    private ConfigException refuse(Event event, String problem) {
        return new ConfigException(
                fileName + ":" + line(event.getStartMark()) + ": " + problem + invisibleCharHint);
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(Mark::getLine).orElse(0) + 1;
    }
}
