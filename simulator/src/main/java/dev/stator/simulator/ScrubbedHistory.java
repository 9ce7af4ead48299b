package dev.stator.simulator;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.SimulatedScrub;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scrub of one history. It runs beside the clients and the faults, and must find nothing but
 * the damage that stores were given. Once the clients have stopped, one replica gets a row that is
 * missing, stale or extra behind a valid checksum. The scrub must find it, keep it as evidence and
 * repair it.
 */
final class ScrubbedHistory {
    private static final long REPAIR_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** Short enough to see a new replica before its snapshot has begun. */
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final Violations violations;
    private final BooleanSupplier mayBeDamaged;
    private final SimulatedScrub scrub = new SimulatedScrub(SimulatedScrub.OFTEN, this::found);
    private @Nullable WrongRow wrong;
    private boolean isFound;

    /**
     * @param right null if the row should not exist
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record WrongRow(
            GroupId group, SimulatedNode node, byte[] key, byte @Nullable [] right) {}

    /**
     * @param mayBeDamaged whether the faults of the history damage stores
     */
    ScrubbedHistory(SimulatedCluster cluster, Violations violations, BooleanSupplier mayBeDamaged) {
        this.mayBeDamaged = mayBeDamaged;
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.violations = violations;
        cluster.addScrub(scrub);
    }

    private void found(GroupId group, ScrubFinding finding) {
        Optional<SimulatedNode> node = finding.node().map(cluster::node);
        if (finding.kind() == ScrubFinding.Kind.UNREADABLE && mayBeDamaged.getAsBoolean()) {
            simulation.happened(RareEvent.SCRUB_MET_DAMAGE);
        } else if (wrong != null
                && finding.kind() == ScrubFinding.Kind.WRONG
                && group.equals(wrong.group())
                && node.equals(Optional.of(wrong.node()))) {
            isFound = true;
        } else {
            violations.add(
                    Property.SCRUB,
                    "a false alarm in group %s: %s".formatted(group, Descriptions.of(finding)));
        }
    }

    /** Corrupts one row, waits until it is repaired, and then pauses the scrub. */
    void checkWrongRowIsRepaired(List<ReplicaDescriptor> groups) {
        SplittableRandom random = simulation.split();
        List<ReplicaDescriptor> intact = groups.stream().filter(this::hasThreeCopies).toList();
        int first = intact.isEmpty() ? 0 : random.nextInt(intact.size());
        for (int i = 0; i < intact.size() && wrong == null; i++) { // A group may have too few rows.
            ReplicaDescriptor group = intact.get((first + i) % intact.size());
            List<SimulatedNode> followers =
                    nodesOf(group)
                            .filter(node -> !node.replica(group.group()).orElseThrow().leads())
                            .toList();
            corruptRow(group, followers.get(random.nextInt(followers.size())), random);
        }
        WrongRow row = wrong;
        if (row != null) {
            simulation.runUntil(
                    () -> isRepaired(row) || hasLeft(row) || mayBeCopied(row),
                    REPAIR_NANOS_MAX,
                    POLL_NANOS);
            if (isRepaired(row)) {
                simulation.happened(RareEvent.SCRUB_HEALED);
            } else if (mayBeCopied(row)) {
                revert(row);
            } else if (!simulation.stopped() && !hasLeft(row)) {
                violations.add(
                        Property.SCRUB,
                        "the wrong row of group %s on %s is not repaired"
                                .formatted(row.group(), row.node().name()));
            }
        }
        scrub.setPaused(true);
    }

    private Stream<SimulatedNode> nodesOf(ReplicaDescriptor group) {
        return group.members().stream().map(member -> cluster.node(member.node()));
    }

    private boolean hasThreeCopies(ReplicaDescriptor group) {
        return cluster.setup().usual().shardLevel() >= FeatureLevel.SCRUB
                && cluster.versions().isInForce(FeatureLevel.SCRUB)
                && !group.group().equals(GroupId.SYSTEM)
                && group.members().size() == 3
                && nodesOf(group)
                        .allMatch(node ->
                                !node.lost()
                                        && node.replica(group.group())
                                                .filter(replica ->
                                                        replica.hasItems() && !replica.damaged())
                                                .isPresent());
    }

    private void corruptRow(ReplicaDescriptor group, SimulatedNode node, SplittableRandom random) {
        List<StoreWrite.Put> rows = new ArrayList<>();
        try {
            for (StoreRange range : StoreKey.sharedOf(group)) {
                node.store().scan(range, (key, value) -> rows.add(new StoreWrite.Put(key, value)));
            }
        } catch (IOException damage) {
            return; // The store has damage that the scrub has not found yet.
        }
        if (rows.size() < 2) {
            return;
        }
        int at = random.nextInt(rows.size() - 1);
        StoreWrite.Put row = rows.get(at);
        StoreValue other = rows.get(at + 1).value();
        StoreWrite write =
                switch (random.nextInt(3)) {
                    case 0 -> new StoreWrite.Delete(row.key());
                    case 1 -> new StoreWrite.Put(row.key(), other);
                    default -> new StoreWrite.Put(StoreRange.after(row.key()), other);
                };
        byte[] right = valueOf(node, write.key());
        store(node, group.group(), write);
        if (!Arrays.equals(right, valueOf(node, write.key()))) {
            simulation.note(
                    "a row of group %s on %s becomes wrong".formatted(group.group(), node.name()));
            wrong = new WrongRow(group.group(), node, write.key(), right);
        }
    }

    private static void store(SimulatedNode node, GroupId group, StoreWrite write) {
        StorePosition position = node.position(group).orElseThrow();
        node.store()
                .write(
                        List.of(
                                new StoreBatch(
                                        group.value(),
                                        position.appliedLsn(),
                                        position.state(),
                                        List.of(write),
                                        List.of())));
    }

    /**
     * Whether the wrong replica leads while another waits for its rows. No repair is promised then:
     * "a snapshot copies a leader's wrong row to a second replica" (docs/adr/scrub.md).
     */
    private boolean mayBeCopied(WrongRow row) {
        return row.node().replica(row.group()).filter(ReplicaStatus::leads).isPresent()
                && cluster.nodes().stream()
                        .flatMap(node -> node.replica(row.group()).stream())
                        .anyMatch(replica -> !replica.hasItems());
    }

    private void revert(WrongRow row) {
        simulation.note("the wrong row is taken back, since a snapshot could copy it");
        byte[] right = row.right();
        store(
                row.node(),
                row.group(),
                right == null
                        ? new StoreWrite.Delete(row.key())
                        : new StoreWrite.Put(row.key(), right));
    }

    /** A drain may take the replica away first. The comparison of replicas shows a copied row. */
    private static boolean hasLeft(WrongRow row) {
        return row.node().replica(row.group()).isEmpty();
    }

    private boolean isRepaired(WrongRow row) {
        return isFound
                && scrub.hasEvidenceOf(row.key())
                && Arrays.equals(valueOf(row.node(), row.key()), row.right());
    }

    private static byte @Nullable [] valueOf(SimulatedNode node, byte[] key) {
        try {
            return node.store().get(key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
