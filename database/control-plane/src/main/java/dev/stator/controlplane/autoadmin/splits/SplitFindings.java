package dev.stator.controlplane.autoadmin.splits;

import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The recent reports of the hottest replicas on the heat and size of their partitions. */
public final class SplitFindings {
    /** How long a finding counts. A replica with requests reports more often than this. */
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(25);

    /** How many replicas' findings are kept. Colder replicas count as idle. */
    static final int REPLICAS_MAX = 30_000;

    /** How many requests for splits wait for the next plan. Nodes repeat the others. */
    static final int WANTED_MAX = 10_000;

    private record ReplicaFinding(NodeId node, SplitFinding finding, long atNanos) {}

    /** The findings by replica, because each replica counts only the requests that it serves. */
    private final SortedMap<GroupId, SortedMap<NodeId, ReplicaFinding>> heat = new TreeMap<>();

    private final NavigableSet<ReplicaFinding> coldestFirst =
            new TreeSet<>(
                    Comparator.<ReplicaFinding>comparingLong(reported -> reported.finding.load())
                            .thenComparing(reported -> reported.finding.group())
                            .thenComparing(ReplicaFinding::node));

    private final SortedMap<GroupId, SplitFinding> wanted = new TreeMap<>();

    /** The halves of recent splits, with the time of the split. */
    private final Map<GroupId, Long> splitAtNanos = new TreeMap<>();

    void add(NodeId node, SplitFinding finding, long nowNanos) {
        if (finding.key().isPresent() && wanted.size() < WANTED_MAX) {
            wanted.put(finding.group(), finding);
        }
        if (finding.verdict() != SplitVerdict.SPLIT_FOR_SIZE) {
            ReplicaFinding reported = new ReplicaFinding(node, finding, nowNanos);
            ReplicaFinding before =
                    heat.computeIfAbsent(finding.group(), _ -> new TreeMap<>()).put(node, reported);
            if (before != null) {
                coldestFirst.remove(before);
            }
            coldestFirst.add(reported);
            if (coldestFirst.size() > REPLICAS_MAX) {
                drop(coldestFirst.getFirst());
            }
        }
    }

    private void drop(ReplicaFinding reported) {
        coldestFirst.remove(reported);
        heat.computeIfPresent(
                reported.finding.group(),
                (_, replicas) -> {
                    replicas.remove(reported.node);
                    return replicas.isEmpty() ? null : replicas;
                });
    }

    /**
     * Returns the splits requested since the last call, the hottest first, and expires old
     * findings.
     */
    List<SplitFinding> takeWanted(long nowNanos) {
        coldestFirst.stream()
                .filter(reported -> nowNanos - reported.atNanos >= FRESH_NANOS)
                .toList()
                .forEach(this::drop);
        splitAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= FRESH_NANOS);
        List<SplitFinding> taken =
                wanted.values().stream()
                        .sorted(Comparator.comparingLong(SplitFinding::load).reversed())
                        .toList();
        wanted.clear();
        return taken;
    }

    /** Returns the groups that have had requests recently. */
    public Set<GroupId> groups() {
        return heat.keySet();
    }

    /** Returns the requests of all replicas of a group, with the verdict of the busiest replica. */
    public SplitFinding of(GroupId group) {
        List<SplitFinding> all =
                heat.getOrDefault(group, Collections.emptySortedMap()).values().stream()
                        .map(ReplicaFinding::finding)
                        .toList();
        return new SplitFinding(
                group,
                all.stream().mapToLong(SplitFinding::readsPerSecond).sum(),
                all.stream()
                        .mapToLong(SplitFinding::writesPerSecond)
                        .max()
                        .orElse(0), // Only the leader counts writes.
                all.stream()
                        .max(Comparator.comparingLong(SplitFinding::load))
                        .map(SplitFinding::verdict)
                        .orElse(SplitVerdict.CALM),
                Optional.empty());
    }

    /**
     * Returns the requests of a group. A half of a recent split counts as the hottest, since it may
     * not have reported yet.
     */
    public long expectedLoad(GroupId group) {
        if (splitAtNanos.containsKey(group)) {
            return Long.MAX_VALUE;
        }
        return heat.containsKey(group) ? of(group).load() : 0;
    }

    /** Forgets the findings of a group that was split, since they describe its former range. */
    void onSplit(GroupId group, GroupId child, long nowNanos) {
        splitAtNanos.put(group, nowNanos);
        splitAtNanos.put(child, nowNanos);
        List.copyOf(heat.getOrDefault(group, Collections.emptySortedMap()).values())
                .forEach(this::drop);
        wanted.remove(group);
    }
}
