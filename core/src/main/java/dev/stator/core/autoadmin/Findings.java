package dev.stator.core.autoadmin;

import dev.stator.core.wire.SplitMessage.Finding;
import dev.stator.core.wire.SplitMessage.Verdict;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** What replicas have told lately of the heat and size of their partitions. */
final class Findings {
    /** Above the time between two reports of a replica that has requests. */
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(25);

    private record Told(Finding finding, long atNanos) {}

    /** Each replica counts the requests that it takes itself. */
    private final SortedMap<GroupId, SortedMap<NodeId, Told>> heat = new TreeMap<>();

    private final SortedMap<GroupId, Finding> wanted = new TreeMap<>();

    void take(NodeId node, Finding finding, long nowNanos) {
        if (finding.key().isPresent()) {
            wanted.put(finding.group(), finding);
        }
        if (finding.verdict() != Verdict.SPLIT_FOR_SIZE) {
            heat.computeIfAbsent(finding.group(), _ -> new TreeMap<>())
                    .put(node, new Told(finding, nowNanos));
        }
    }

    /** The splits that were wanted since the last call, the hottest first. */
    List<Finding> takeWanted(long nowNanos) {
        heat.values()
                .forEach(told ->
                        told.values().removeIf(each -> nowNanos - each.atNanos() >= FRESH_NANOS));
        heat.values().removeIf(Map::isEmpty);
        List<Finding> taken =
                wanted.values().stream()
                        .sorted(Comparator.comparingLong(Finding::load).reversed())
                        .toList();
        wanted.clear();
        return taken;
    }

    /** Those that have had requests lately. */
    Set<GroupId> groups() {
        return heat.keySet();
    }

    /** The requests of all replicas of a group, with the verdict of the busiest. */
    Finding of(GroupId group) {
        List<Finding> all =
                heat.getOrDefault(group, Collections.emptySortedMap()).values().stream()
                        .map(Told::finding)
                        .toList();
        return new Finding(
                group,
                all.stream().mapToLong(Finding::readsPerSecond).sum(),
                all.stream().mapToLong(Finding::writesPerSecond).max().orElse(0), // Of one leader.
                all.stream()
                        .max(Comparator.comparingLong(Finding::load))
                        .map(Finding::verdict)
                        .orElse(Verdict.CALM),
                Optional.empty());
    }

    /** The group is another one now. */
    void forget(GroupId group) {
        heat.remove(group);
        wanted.remove(group);
    }
}
