package dev.stator.simulator.fault;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.storageengine.store.CorruptStoreException;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Damages stores so that every row keeps an intact copy that the log can bring up to date. A
 * flipped bit stays unknown until a read meets it. A lost range is known at once, as after a
 * salvage.
 */
final class StoreDamage {
    /**
     * The flipped bit is among this many first bits of a value. Every value has them, for its
     * checksum.
     */
    private static final int BITS = Integer.SIZE;

    /** Includes the groups' own rows. */
    private static final StoreRange ALL_KEYS =
            new StoreRange(new byte[0], new byte[] {(byte) 0xFF});

    private final SimulatedCluster cluster;
    private final SimulatedNode victim;
    private final SplittableRandom random;
    private final Set<SimulatedNode> damagedNodes = new LinkedHashSet<>();

    /**
     * @param victim the one machine that may lose everything
     */
    StoreDamage(SimulatedCluster cluster, SimulatedNode victim, SplittableRandom random) {
        this.cluster = cluster;
        this.victim = victim;
        this.random = random;
    }

    /** Flips a bit, or loses a range that may be of many groups. */
    void damageVictim() {
        List<byte[]> keys = keysOf(victim, List.of(ALL_KEYS));
        if (!keys.isEmpty()) {
            victim.markDamaged();
            int from = random.nextInt(keys.size());
            int to = random.nextInt(from, keys.size());
            damage(
                    victim,
                    keys.get(from),
                    new StoreRange(keys.get(from), StoreRange.after(keys.get(to))));
        }
    }

    /**
     * Damages disjoint keys of one group on two machines other than the victim. Returns false if
     * that is not possible.
     */
    boolean damageTwo() {
        List<ReplicaStatus> groups = new ArrayList<>(victim.replicas());
        if (cluster.setup().usual().shardLevel() < FeatureLevel.REPAIRS
                || !cluster.versions().isInForce(FeatureLevel.REPAIRS)
                || groups.isEmpty()
                || hasDamage(victim)) {
            return false;
        }
        ReplicaStatus group = groups.get(random.nextInt(groups.size()));
        List<SimulatedNode> two =
                group.configuration().members().stream()
                        .filter(member -> member.role() == Member.Role.STORAGE)
                        .map(member -> cluster.node(member.node()))
                        .filter(node -> node != victim && isUpToDate(node, group.group()))
                        .toList();
        if (two.size() != 2 || !group.configuration().successors().isEmpty()) {
            return false;
        }
        List<byte[]> keys = keysOf(two.getFirst(), StoreKey.allOf(group.origin()));
        keys.removeIf(
                key -> !holds(two.getFirst(), group, key) || !holds(two.getLast(), group, key));
        if (keys.size() < 2) {
            return false;
        }
        int middle = random.nextInt(1, keys.size());
        byte[] low = keys.get(random.nextInt(middle));
        byte[] high = keys.get(random.nextInt(middle, keys.size()));
        damage(
                two.getFirst(),
                low,
                ownPart(group, two.getFirst(), new StoreRange(low, keys.get(middle))));
        damage(
                two.getLast(),
                high,
                ownPart(
                        group,
                        two.getLast(),
                        new StoreRange(keys.get(middle), StoreRange.after(high))));
        cluster.simulation().happened(RareEvent.TWO_STORES_DAMAGED);
        return true;
    }

    /** Returns whether the replica is intact, and its log has all that any store has applied. */
    private boolean isUpToDate(SimulatedNode node, GroupId group) {
        long appliedLsn =
                cluster.nodes().stream()
                        .flatMap(any -> any.position(group).stream())
                        .mapToLong(StorePosition::appliedLsn)
                        .max()
                        .orElse(0);
        return node.replica(group)
                .filter(own -> own.hasItems() && own.committedLsn() >= appliedLsn)
                .isPresent();
    }

    /** Returns the group's ranges, without the keys that it has split off. */
    private static List<StoreRange> ownRanges(ReplicaStatus group, SimulatedNode node) {
        byte[] state = node.position(group.group()).orElse(StorePosition.NONE).state();
        return StoreKey.allOf(PartitionState.decode(state).splits().narrow(group.origin()));
    }

    private static boolean holds(SimulatedNode node, ReplicaStatus group, byte[] key) {
        return ownRanges(group, node).stream().anyMatch(range -> range.contains(key));
    }

    private static StoreRange ownPart(ReplicaStatus group, SimulatedNode node, StoreRange range) {
        return StoreRanges.of(ownRanges(group, node)).within(range).getFirst();
    }

    private void damage(SimulatedNode node, byte[] key, StoreRange range) {
        damagedNodes.add(node);
        MemoryPartitionStore store = node.store();
        if (random.nextBoolean() && keysOf(node, List.of(StoreRange.of(key))).size() == 1) {
            cluster.simulation().note("a bit of the store of " + node.name() + " flips");
            cluster.simulation().happened(RareEvent.STORE_BIT_FLIPPED);
            store.flipBit(key, random.nextInt(BITS));
        } else {
            cluster.simulation()
                    .note("the store of " + node.name() + " loses " + StoreRanges.of(range));
            cluster.simulation().happened(RareEvent.STORE_RANGE_LOST);
            store.lose(range);
        }
    }

    /** Whether any machine but the victim has damage, or would have after a crash. */
    boolean othersHaveDamage() {
        damagedNodes.removeIf(node -> node != victim && !hasDamage(node));
        return damagedNodes.stream().anyMatch(node -> node != victim);
    }

    private static boolean hasDamage(SimulatedNode node) {
        MemoryPartitionStore durable = node.store().copyOfDurable();
        readAll(durable);
        readAll(node.store());
        return !durable.damage().isEmpty() || !node.store().damage().isEmpty();
    }

    /** Lets the stores find the damage that no read has met. */
    void reveal() {
        damagedNodes.forEach(node -> readAll(node.store()));
    }

    /** Each failed scan makes the store know of more damage, which the next one leaves out. */
    private static void readAll(MemoryPartitionStore store) {
        boolean isRead;
        do {
            StoreRanges intact = StoreRanges.of(ALL_KEYS).without(store.damage());
            isRead = scan(store, intact.ranges(), new ArrayList<>());
        } while (!isRead);
    }

    /** Returns the keys up to the first damage. */
    private static List<byte[]> keysOf(SimulatedNode node, List<StoreRange> ranges) {
        List<byte[]> keys = new ArrayList<>();
        scan(node.store(), ranges, keys);
        return keys;
    }

    private static boolean scan(
            MemoryPartitionStore store, List<StoreRange> ranges, List<byte[]> keys) {
        try {
            for (StoreRange range : ranges) {
                store.scan(range, (key, _) -> keys.add(key));
            }
            return true;
        } catch (CorruptStoreException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
