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
 * The partition-map cache: the partitions that were used, never whole tables (ATC'22, section 6.6).
 * What it says may be out of date; the replicas know better.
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

    /** Partitions may be missing between the cached ones. */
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
     * Takes over what MemDS says, unless a later leader is known already. Of one leader's time, a
     * replica's word on who leads is newer than that of MemDS. Ranges only shrink.
     */
    void put(TableId table, PartitionRoute reported) {
        CachedRoute known = leastRecentFirst.get(reported.group());
        if (known != null && known.route.equals(reported)) {
            return; // As after nearly every request.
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

    /** A replica of the parent says that it was split. The child begins with the same members. */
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

    /** A replica says that another one leads. */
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

    /** All of a table, or of an index. */
    void remove(TableId table) {
        TreeMap<PlacementKey, PartitionRoute> partitions = tables.remove(table);
        if (partitions != null) {
            partitions.values().forEach(route -> leastRecentFirst.remove(route.group()));
        }
    }

    /** MemDS knows no such partition. */
    void remove(TableId table, PartitionSelector selector) {
        PartitionRoute route = find(table, selector);
        if (route != null) {
            remove(route.group());
        }
    }
}
