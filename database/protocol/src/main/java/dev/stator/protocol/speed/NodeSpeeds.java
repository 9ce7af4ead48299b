package dev.stator.protocol.speed;

import dev.stator.protocol.nodes.Slowness;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of which nodes are slow or cold. It is immutable, so any thread may use it.
 *
 * @param slow the nodes that are to lead nothing
 * @param returnPercents the nodes that take back only a share of their leaderships yet
 */
public record NodeSpeeds(
        SortedMap<NodeId, Slowness> slow, SortedMap<NodeId, Integer> returnPercents) {
    public static final NodeSpeeds ALL_FAST = new NodeSpeeds(new TreeMap<>(), new TreeMap<>());

    static final int ALL_PERCENT = 100;

    /** Multiples of it spread consecutive numbers evenly, whatever their count. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    public NodeSpeeds {
        slow = Collections.unmodifiableSortedMap(new TreeMap<>(slow));
        returnPercents = Collections.unmodifiableSortedMap(new TreeMap<>(returnPercents));
    }

    public boolean isSlow(NodeId node) {
        return !slow.isEmpty() && slow.containsKey(node);
    }

    /** Returns whether the group is within the share of leaderships that the node takes back. */
    public boolean takesBack(NodeId node, GroupId group) {
        long percentile = Math.unsignedMultiplyHigh(group.value() * GOLDEN_RATIO, ALL_PERCENT);
        return percentile < returnPercents.getOrDefault(node, ALL_PERCENT);
    }
}
