package dev.stator.server.roles.triggers;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Keeps the filters that were used last. Parsed patterns take up to twenty times the size of their
 * text, so not every mapping can keep its own. Owned by one thread.
 */
final class ParsedFilters {
    static final int CHARS_MAX = 128 << 10;

    private final SequencedMap<List<String>, EventFilter> filters =
            new LinkedHashMap<>(16, 0.75f, true);
    private int chars;

    EventFilter of(List<String> patterns) {
        EventFilter filter = filters.get(patterns);
        if (filter == null) {
            filter = new EventFilter(patterns);
            filters.put(patterns, filter);
            chars += filter.chars();
            while (chars > CHARS_MAX) {
                chars -= filters.pollFirstEntry().getValue().chars();
            }
        }
        return filter;
    }
}
