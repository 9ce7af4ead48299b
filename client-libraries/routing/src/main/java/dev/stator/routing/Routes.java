package dev.stator.routing;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The routes that a client has learnt. The lock of its {@link Cluster} guards them. */
final class Routes {
    /**
     * Beyond this many, the routes of the table or index that was used least recently are dropped.
     */
    static final int ROUTES_MAX = 100_000;

    private final Map<String, Source> sources = new LinkedHashMap<>(16, 0.75f, true);
    private int count;

    /**
     * The nodes of the keys with a hash from {@code first} to {@code last}.
     *
     * @param replicas includes the leader
     */
    record Route(
            long first,
            long last,
            @Nullable Node leader,
            List<Node> replicas,
            long learntAtNanos) {}

    private static final class Source {
        private final NavigableMap<Long, Route> byFirst = new TreeMap<>();
        private String keyName = "";
    }

    @Nullable Route find(Target target) {
        Source source = sources.get(target.source());
        if (source == null) {
            return null;
        }
        OptionalLong hash = KeyHash.of(target.keyOf().apply(source.keyName));
        Map.Entry<Long, Route> below =
                hash.isEmpty() ? null : source.byFirst.floorEntry(hash.getAsLong());
        return below == null || below.getValue().last() < hash.getAsLong()
                ? null
                : below.getValue();
    }

    /** Adds a route in place of those that it overlaps. */
    void add(String sourceName, String keyName, Route route) {
        Source source = sources.computeIfAbsent(sourceName, unknown -> new Source());
        source.keyName = keyName;
        count -= source.byFirst.size();
        Map.Entry<Long, Route> below = source.byFirst.floorEntry(route.first());
        long from =
                below != null && below.getValue().last() >= route.first()
                        ? below.getKey()
                        : route.first();
        source.byFirst.subMap(from, true, route.last(), true).clear();
        source.byFirst.put(route.first(), route);
        count += source.byFirst.size();
        for (Iterator<Source> oldest = sources.values().iterator();
                count > ROUTES_MAX;
                oldest.remove()) {
            count -= oldest.next().byFirst.size();
        }
    }
}
