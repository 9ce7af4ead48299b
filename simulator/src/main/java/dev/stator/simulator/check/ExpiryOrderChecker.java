package dev.stator.simulator.check;

import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Checks the rows that order items by expiry time, in every store of an idle cluster. Each item
 * with an expiry time must have exactly one row. An outdated row may stay until its time if the
 * search through older items wrote it, or if its item was split off.
 */
public final class ExpiryOrderChecker {
    private final ExpiryChecker expiries;

    /** Rows that searches have written. Never iterated. */
    private final Set<ByteBuffer> found = new HashSet<>();

    ExpiryOrderChecker(ExpiryChecker expiries) {
        this.expiries = expiries;
    }

    void applied(StoreBatch batch) {
        List<StoreWrite> writes = batch.writes();
        if (writes.size() > 1
                && batch.appliedLsn() > 0
                && StoreKey.isRow(writes.getFirst().key())) {
            byte[] search = StoreKey.expirySearch(new GroupId(batch.groupId()));
            if (Arrays.equals(writes.getLast().key(), search)) {
                writes.forEach(write -> found.add(ByteBuffer.wrap(write.key())));
            }
        }
    }

    /** Returns the first difference in the table's groups. Damaged stores are skipped. */
    public Optional<String> difference(SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        for (ReplicaDescriptor group : groups) {
            for (SimulatedNode node : ReplicasEqualChecker.holders(cluster, group)) {
                Optional<String> difference;
                try {
                    difference = difference(node, group);
                } catch (IOException e) {
                    difference = node.damaged() ? Optional.empty() : Optional.of(e.toString());
                }
                if (difference.isPresent()) {
                    return difference.map(what ->
                            "the order of expiry of group %s on %s %s"
                                    .formatted(group.group(), node.name(), what));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> difference(SimulatedNode node, ReplicaDescriptor group)
            throws IOException {
        SequencedSet<ByteBuffer> rows = new LinkedHashSet<>();
        node.store()
                .scan(
                        StoreKey.allExpiries(group.group()),
                        (key, _) -> rows.add(ByteBuffer.wrap(key)));
        rows.remove(ByteBuffer.wrap(StoreKey.expirySearch(group.group())));
        for (byte[] row : expected(node, group)) {
            if (!rows.remove(ByteBuffer.wrap(row))) {
                return Optional.of("lacks " + describe(row));
            }
        }
        return rows.stream()
                .map(ByteBuffer::array)
                .filter(row -> !mayStay(row, group))
                .findFirst()
                .map(row -> "still has " + describe(row));
    }

    private static List<byte[]> expected(SimulatedNode node, ReplicaDescriptor group)
            throws IOException {
        List<byte[]> rows = new ArrayList<>();
        node.store()
                .scan(
                        StoreKey.itemsOf(group.tableId(), group.range()),
                        (key, value) -> {
                            long seconds =
                                    WorkloadItems.image(StoredItem.parse(value).item())
                                            .count()
                                            .orElse(0);
                            PlacementKey item = StoreKey.placementKey(key);
                            if (seconds > 0) {
                                rows.add(StoreKey.expiry(group.group(), seconds, item));
                            }
                            return true;
                        });
        return rows;
    }

    private boolean mayStay(byte[] row, ReplicaDescriptor group) {
        return !expiries.expiresInHistory(StoreKey.secondsOfExpiry(row))
                && (found.contains(ByteBuffer.wrap(row))
                        || !group.range().contains(StoreKey.keyOfExpiry(row)));
    }

    private static String describe(byte[] row) {
        return StoreKey.keyOfExpiry(row) + " at " + StoreKey.secondsOfExpiry(row);
    }
}
