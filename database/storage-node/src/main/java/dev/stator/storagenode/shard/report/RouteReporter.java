package dev.stator.storagenode.shard.report;

import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks what a shard reports about its groups: which it leads, and which replicas it has. A change
 * is sent at once and is not acknowledged. One page of everything is sent each second, which
 * repairs lost messages at a constant cost. Only the shard's thread uses this class.
 */
public final class RouteReporter {
    /** The most groups in one message of changes: about 50 KB on the wire. */
    static final int UPDATE_GROUPS = 512;

    /**
     * The groups in one page. At one page a second, 10,000 groups take less than three minutes. A
     * receiver forgets a group that was not reported for five minutes.
     */
    static final int PAGE_GROUPS = 64;

    /**
     * In a large cluster the pages shrink, so that a receiver gets about this many groups a second.
     */
    private static final int RECEIVED_GROUPS = 2_048;

    /** The most pages that cover all groups. With more groups the pages grow. */
    private static final int PAGES_MAX = 180;

    static final GroupId START = new GroupId(0);

    private final TreeMap<GroupId, GroupRoute> led = new TreeMap<>();
    private final TreeSet<GroupId> held = new TreeSet<>();
    private final TreeMap<GroupId, GroupRoute> updates = new TreeMap<>();
    private GroupId routesCursor = START;
    private GroupId replicasCursor = START;
    private int pageGroupsMin = PAGE_GROUPS;

    /** Records that this node leads the group, or that the group's members have changed. */
    public void addLed(GroupRoute route) {
        GroupRoute before = led.put(route.group(), route);
        if (!route.equals(before)) {
            updates.put(route.group(), route);
        }
    }

    /** Records that this node has stopped leading the group. The next leader reports the change. */
    public void removeLed(GroupId group) {
        led.remove(group);
        updates.remove(group);
    }

    /** Records that this node has a replica of the group. */
    public void addReplica(GroupId group) {
        held.add(group);
    }

    /** Records that this node has dropped its replica of the group. */
    public void removeReplica(GroupId group) {
        held.remove(group);
        removeLed(group);
    }

    public Optional<GroupRoute> find(GroupId group) {
        return Optional.ofNullable(led.get(group));
    }

    int ledCount() {
        return led.size();
    }

    /** Returns whether the next page of routes begins with the first group. */
    boolean beginsPass() {
        return routesCursor.equals(START);
    }

    /** Reports a group again after a split, if this node leads it. */
    public void reportAgain(GroupId group) {
        GroupRoute route = led.get(group);
        if (route != null) {
            updates.put(group, route);
        }
    }

    boolean hasUpdates() {
        return !updates.isEmpty();
    }

    void setNodeCount(int nodes) {
        pageGroupsMin = Math.min(PAGE_GROUPS, RECEIVED_GROUPS / Math.max(1, nodes));
    }

    private int pageGroups(int all) {
        return Math.max(pageGroupsMin, all / PAGES_MAX + 1);
    }

    /** Returns the routes that have changed since the last call, if any. */
    Optional<PushRoutes> takeUpdates() {
        if (updates.isEmpty()) {
            return Optional.empty();
        }
        List<GroupRoute> routes = new ArrayList<>();
        while (!updates.isEmpty() && routes.size() < UPDATE_GROUPS) {
            routes.add(updates.pollFirstEntry().getValue());
        }
        return Optional.of(new PushRoutes(routes));
    }

    /** Returns the next page of the groups that this node leads. */
    PushRoutes nextRoutes() {
        int size = pageGroups(led.size());
        List<GroupRoute> routes = routesAfter(routesCursor, size);
        routesCursor = routes.size() < size ? START : routes.getLast().group();
        return new PushRoutes(routes);
    }

    List<GroupRoute> routesAfter(GroupId after, int size) {
        List<GroupRoute> routes = new ArrayList<>();
        for (GroupRoute route : led.tailMap(after, false).values()) {
            if (routes.size() == size) {
                break;
            }
            routes.add(route);
        }
        return routes;
    }

    /** Returns the next page of the replicas that this node has. */
    ReplicasHeld nextReplicas() {
        int size = pageGroups(held.size());
        List<GroupId> groups = new ArrayList<>();
        for (GroupId group : held.tailSet(replicasCursor, false)) {
            if (groups.size() == size) {
                break;
            }
            groups.add(group);
        }
        replicasCursor = groups.size() < size ? START : groups.getLast();
        return new ReplicasHeld(groups);
    }
}
