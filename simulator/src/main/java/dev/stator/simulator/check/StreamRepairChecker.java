package dev.stator.simulator.check;

import dev.stator.protocol.format.StreamEntry;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.changelog.ChangeVisitor;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a replica which reports no missing stream records has every record that any running
 * node has. Clients must have stopped, and the replicas must have caught up.
 */
public final class StreamRepairChecker {

    private StreamRepairChecker() {}

    /** Returns whether no replica reports missing records. */
    public static boolean isRepaired(SimulatedCluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .noneMatch(ReplicaStatus::lacksRecords);
    }

    /** Returns the number of records on the replicas that report missing ones. */
    public static long recordsOfLacking(SimulatedCluster cluster) {
        long records = 0;
        for (SimulatedNode node : cluster.nodes()) {
            for (ReplicaStatus replica : node.replicas()) {
                if (replica.lacksRecords()) {
                    records += lsns(List.of(node), replica.group()).size();
                }
            }
        }
        return records;
    }

    public static void check(SimulatedCluster cluster, Violations violations) {
        SortedMap<GroupId, SortedSet<Long>> anywhere = new TreeMap<>();
        for (SimulatedNode node : cluster.nodes()) {
            for (ReplicaStatus replica : node.replicas()) {
                GroupId group = replica.group();
                if (replica.lacksRecords()) {
                    violations.add(
                            Property.HEALED_RECORDS,
                            node.name() + " still waits for records of " + group);
                } else if (replica.hasItems()) {
                    long appliedLsn = node.position(group).orElseThrow().appliedLsn();
                    SortedSet<Long> lacking =
                            new TreeSet<>(
                                    anywhere.computeIfAbsent(
                                                    group, _ -> lsns(cluster.nodes(), group))
                                            .headSet(appliedLsn + 1));
                    lacking.removeAll(lsns(List.of(node), group));
                    if (!lacking.isEmpty()) {
                        violations.add(
                                Property.HEALED_RECORDS,
                                "%s lacks %d records of %s that others have, the first at %d"
                                        .formatted(
                                                node.name(),
                                                lacking.size(),
                                                group,
                                                lacking.first()));
                    }
                }
            }
        }
    }

    private static SortedSet<Long> lsns(List<SimulatedNode> nodes, GroupId group) {
        LsnCollector records = new LsnCollector();
        nodes.forEach(node -> node.changes().ifPresent(log -> records.read(log, group)));
        return records.lsns;
    }

    /** Collects the LSNs of records, also those behind gaps. */
    private static final class LsnCollector implements ChangeVisitor {
        private final SortedSet<Long> lsns = new TreeSet<>();
        private final Deque<Long> beginnings = new ArrayDeque<>();

        void read(ChangeLog log, GroupId group) {
            beginnings.add(0L);
            try {
                while (!beginnings.isEmpty()) {
                    log.read(group, beginnings.poll(), Long.MAX_VALUE, this);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean visit(LogEntry entry, long writtenMillis) {
            if (StreamEntry.isStreamed(entry)) {
                lsns.add(entry.lsn());
            }
            return true;
        }

        @Override
        public void endsAt(long lsn) {
            beginnings.add(lsn);
        }
    }
}
