package dev.stator.simulator.check;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all replicas of a group are equal once writes have stopped and they have caught up.
 * They must have the same position, and the same items byte for byte. No timestamp may exceed the
 * bound in the partition's state.
 */
public final class ReplicasEqualChecker {

    private final Violations violations;

    public ReplicasEqualChecker(Violations violations) {
        this.violations = violations;
    }

    /** What a replica holds, as a digest. */
    private record ReplicaDigest(long appliedLsn, int stateHash, long items, long digest) {
        @Override
        public String toString() {
            return "%d rows of digest %x and a state of digest %x at LSN %d"
                    .formatted(items, digest, stateHash, appliedLsn);
        }
    }

    /** Describes the first replica that has not caught up; empty if all have. */
    public static Optional<String> lagging(
            SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        for (ReplicaDescriptor group : groups) {
            long highest = 0;
            List<SimulatedNode> holders = holders(cluster, group);
            for (SimulatedNode node : holders) {
                highest = Math.max(highest, committedLsn(node, group.group()));
            }
            for (SimulatedNode node : holders) {
                if (committedLsn(node, group.group()) < highest
                        || appliedLsn(node, group) < highest) {
                    return Optional.of(
                            "the replica of group %s on %s is at LSN %d, and another one at %d"
                                    .formatted(
                                            group.group(),
                                            node.name(),
                                            appliedLsn(node, group),
                                            highest));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the members' nodes, except those that have lost the replica with their disk, and
     * permanent log replicas.
     */
    static List<SimulatedNode> holders(SimulatedCluster cluster, ReplicaDescriptor group) {
        List<SimulatedNode> holders = new ArrayList<>();
        for (Member member : group.members()) {
            SimulatedNode node = cluster.node(member.node());
            boolean gone =
                    node.lost()
                            || (node.damaged()
                                    && node.replica(group.group())
                                            .filter(ReplicaStatus::stopped)
                                            .isPresent());
            if (!gone && !(member.role() == Member.Role.LOG && cluster.keepsLogReplica(group))) {
                holders.add(node);
            }
        }
        return holders;
    }

    private static long committedLsn(SimulatedNode node, GroupId group) {
        return node.replica(group).map(ReplicaStatus::committedLsn).orElse(-1L);
    }

    private static long appliedLsn(SimulatedNode node, ReplicaDescriptor group) {
        return node.position(group.group()).map(StorePosition::appliedLsn).orElse(0L);
    }

    public void check(SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        for (ReplicaDescriptor group : groups) {
            ReplicaDigest expected = null;
            SimulatedNode first = null;
            for (SimulatedNode node : holders(cluster, group)) {
                ReplicaDigest found = digestOf(node, group);
                if (found == null) {
                    continue;
                }
                if (expected == null) {
                    expected = found;
                    first = node;
                } else if (first != null && !found.equals(expected)) {
                    violations.add(
                            Property.REPLICAS_EQUAL,
                            "the replicas of group %s differ: %s has %s, %s has %s"
                                    .formatted(
                                            group.group(),
                                            first.name(),
                                            expected,
                                            node.name(),
                                            found));
                }
            }
        }
    }

    private void checkBound(SimulatedNode node, byte[] value, long boundMicros) {
        long micros = StoredItem.parse(value).timestampMicros();
        if (micros > boundMicros) {
            violations.add(
                    Property.REPLICAS_EQUAL,
                    "%s has an item of timestamp %d, above its partition's bound %d"
                            .formatted(node.name(), micros, boundMicros));
        }
    }

    /** Returns null if the scan meets damage that the node has not found yet. */
    private @Nullable ReplicaDigest digestOf(SimulatedNode node, ReplicaDescriptor group) {
        StorePosition position = node.position(group.group()).orElse(null);
        long bound =
                PartitionState.decode(position == null ? new byte[0] : position.state())
                        .timestampBoundMicros();
        long[] countAndDigest = new long[2];
        try {
            for (StoreRange range : StoreKey.allOf(group)) {
                node.store()
                        .scan(
                                range,
                                (key, value) -> {
                                    if (StoreKey.isItem(key) && bound != PartitionState.UNBOUNDED) {
                                        checkBound(node, value, bound);
                                    }
                                    countAndDigest[0]++;
                                    long item = Arrays.hashCode(key) * 31L + Arrays.hashCode(value);
                                    countAndDigest[1] = countAndDigest[1] * 31 + item;
                                    return true;
                                });
            }
        } catch (IOException e) {
            if (node.damaged()) {
                return null;
            }
            violations.add(
                    Property.REPLICAS_EQUAL,
                    "the store of " + node.name() + " cannot be read: " + e);
        }
        return new ReplicaDigest(
                position == null ? 0 : position.appliedLsn(),
                position == null ? 0 : Arrays.hashCode(position.state()),
                countAndDigest[0],
                countAndDigest[1]);
    }
}
