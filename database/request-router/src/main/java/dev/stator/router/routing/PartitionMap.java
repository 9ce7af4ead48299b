package dev.stator.router.routing;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the routes of partitions that were used, never those of whole tables (ATC'22, section
 * 6.6). A route may be stale; the replicas correct it.
 */
final class PartitionMap {
    private record CachedRoute(TableId table, PartitionRoute route) {}

    private final int bound;
    private final Map<TableId, TreeMap<PlacementKey, PartitionRoute>> tables = new HashMap<>();
    private final LinkedHashMap<GroupId, CachedRoute> leastRecentFirst =
            new LinkedHashMap<>(16, 0.75f, true);

    PartitionMap(int bound) {
        this.bound = bound;
    }

    int size() {
        return leastRecentFirst.size();
    }

    @Nullable PartitionRoute find(TableId table, PartitionSelector selector) {
        TreeMap<PlacementKey, PartitionRoute> partitions = tables.get(table);
        if (partitions == null) {
            return null;
        }
        Map.Entry<PlacementKey, PartitionRoute> found =
                switch (selector) {
                    case PartitionSelector.At(PlacementKey key) -> partitions.floorEntry(key);
                    case PartitionSelector.Below(Optional<PlacementKey> key) ->
                            key.isPresent()
                                    ? partitions.lowerEntry(key.get())
                                    : partitions.lastEntry();
                };
        if (found == null || !covers(found.getValue(), selector)) {
            return null;
        }
        leastRecentFirst.get(found.getValue().group());
        return found.getValue();
    }

    /**
     * Returns whether the route's range extends to the key. The cached partitions may have gaps
     * between them.
     */
    private static boolean covers(PartitionRoute route, PartitionSelector selector) {
        PlacementKey to = route.range().to();
        return to == null
                || switch (selector) {
                    case PartitionSelector.At(PlacementKey key) -> key.compareTo(to) < 0;
                    case PartitionSelector.Below(Optional<PlacementKey> key) ->
                            key.isPresent() && key.get().compareTo(to) <= 0;
                };
    }

    /**
     * Stores a route from MemDS, unless one of a later ballot is cached. Within one ballot the
     * cached leader stays, because a replica's hint is newer than MemDS. Ranges only shrink.
     */
    void put(TableId table, PartitionRoute reported) {
        CachedRoute known = leastRecentFirst.get(reported.group());
        if (known != null && known.route.equals(reported)) {
            return; // This is the common case.
        }
        PartitionRoute route = known == null ? reported : narrowed(reported, known.route.range());
        if (known == null || known.route.ballotRound() < route.ballotRound()) {
            replace(table, route);
        } else if (known.route.ballotRound() == route.ballotRound()
                && !Objects.equals(known.route, route)) {
            Optional<NodeId> leader = known.route.leader();
            replace(table, leader.isPresent() ? withLeader(route, leader.get()) : route);
        } else if (!known.route.range().equals(route.range())) {
            replace(table, narrowed(known.route, route.range()));
        }
    }

    private static PartitionRoute narrowed(PartitionRoute route, KeyRange range) {
        return range.contains(route.range()) || !route.range().contains(range)
                ? route
                : new PartitionRoute(
                        route.group(), range, route.members(), route.leader(), route.ballotRound());
    }

    /**
     * Records a split that a replica of the parent reports. The child begins with the same members.
     */
    void noteSplit(TableId table, PartitionRoute parent, PartitionResponse.Moved moved) {
        put(table, narrowed(parent, new KeyRange(parent.range().from(), moved.range().from())));
        put(
                table,
                new PartitionRoute(
                        moved.child(), moved.range(), parent.members(), Optional.empty(), 0));
    }

    private void replace(TableId table, PartitionRoute route) {
        removeOverlapping(table, route);
        tables.computeIfAbsent(table, id -> new TreeMap<>()).put(route.range().from(), route);
        leastRecentFirst.put(route.group(), new CachedRoute(table, route));
        if (leastRecentFirst.size() > bound) {
            remove(leastRecentFirst.firstEntry().getKey());
        }
    }

    private void removeOverlapping(TableId table, PartitionRoute route) {
        remove(route.group());
        TreeMap<PlacementKey, PartitionRoute> partitions = tables.get(table);
        if (partitions == null) {
            return;
        }
        PlacementKey to = route.range().to();
        while (true) {
            var last = to == null ? partitions.lastEntry() : partitions.lowerEntry(to);
            if (last == null || last.getValue().range().intersect(route.range()).isEmpty()) {
                return;
            }
            remove(last.getValue().group());
        }
    }

    /** Records a replica's leader hint. */
    void noteLeader(GroupId group, NodeId leader) {
        CachedRoute known = leastRecentFirst.get(group);
        if (known != null && !known.route.leader().equals(Optional.of(leader))) {
            replace(known.table, withLeader(known.route, leader));
        }
    }

    private static PartitionRoute withLeader(PartitionRoute route, NodeId leader) {
        return new PartitionRoute(
                route.group(),
                route.range(),
                route.members(),
                Optional.of(leader),
                route.ballotRound());
    }

    void remove(GroupId group) {
        CachedRoute known = leastRecentFirst.remove(group);
        if (known == null) {
            return;
        }
        TreeMap<PlacementKey, PartitionRoute> partitions = tables.get(known.table);
        if (partitions != null) {
            partitions.remove(known.route.range().from());
            if (partitions.isEmpty()) {
                tables.remove(known.table);
            }
        }
    }

    /** Removes all routes of a table or an index. */
    void remove(TableId table) {
        TreeMap<PlacementKey, PartitionRoute> partitions = tables.remove(table);
        if (partitions != null) {
            partitions.values().forEach(route -> leastRecentFirst.remove(route.group()));
        }
    }

    /** Removes the route of a partition that MemDS does not know. */
    void remove(TableId table, PartitionSelector selector) {
        PartitionRoute route = find(table, selector);
        if (route != null) {
            remove(route.group());
        }
    }
}
