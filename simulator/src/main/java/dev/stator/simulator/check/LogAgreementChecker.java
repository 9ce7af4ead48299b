package dev.stator.simulator.check;

import dev.stator.model.AttributeValue;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that the replicas of a group apply the same changes at each LSN, in order and without
 * gaps. The first application of an entry also defines, for the other checkers, what was committed.
 */
public final class LogAgreementChecker {

    private record ReplicaKey(NodeId node, long group) {}

    private final Violations violations;
    private final SnapshotChecker snapshots;
    private final List<CommitListener> listeners;
    private final Consumer<StoreBatch> entries;
    private final Map<Long, Map<Long, Long>> digests = new HashMap<>();
    private final Map<ReplicaKey, Long> lastLsn = new HashMap<>();

    /** The tables that the workload's clients do not write. */
    private final Set<Long> ignored = new HashSet<>();

    /** The replicas that have no items until their snapshot is complete. */
    private final Map<ReplicaKey, Boolean> rebuilding = new HashMap<>();

    LogAgreementChecker(
            Violations violations, List<CommitListener> listeners, Consumer<StoreBatch> entries) {
        this.entries = entries;
        this.violations = violations;
        this.listeners = listeners;
        this.snapshots = new SnapshotChecker(violations);
    }

    SnapshotChecker snapshots() {
        return snapshots;
    }

    /** Keeps a table's items from the listeners, since no client has written them. */
    void ignoreItemsOf(TableId table) {
        ignored.add(table.value());
    }

    public void applied(NodeId node, StoreBatch batch) {
        ReplicaKey replica = new ReplicaKey(node, batch.groupId());
        if (batch.removesPosition()) {
            lastLsn.remove(replica);
            return;
        }
        boolean ofSnapshot = batch.appliedLsn() == 0 || rebuilding.getOrDefault(replica, false);

        if (ofSnapshot) {

            rebuilding.put(replica, batch.appliedLsn() == 0);
            lastLsn.put(replica, batch.appliedLsn());
            return;
        }
        Long last = lastLsn.put(replica, batch.appliedLsn());
        if (last != null && batch.appliedLsn() != last + 1) {
            violations.add(
                    Property.LOG_AGREEMENT,
                    describe(replica) + " applies " + batch.appliedLsn() + " after " + last);
        }
        compare(replica, batch);
        batch.child()
                .ifPresent(first -> {
                    ReplicaKey child = new ReplicaKey(node, first.groupId());
                    rebuilding.remove(child);
                    lastLsn.put(child, first.appliedLsn());
                    snapshots.splitOff(batch.groupId(), first);
                });
    }

    private void compare(ReplicaKey replica, StoreBatch batch) {
        long digest = digest(batch);
        Long known =
                digests.computeIfAbsent(batch.groupId(), _ -> new HashMap<>())
                        .putIfAbsent(batch.appliedLsn(), digest);
        if (known == null) {
            snapshots.committed(batch);
            entries.accept(batch);
            if (batch.groupId() != GroupId.SYSTEM.value()) {
                List<StoreWrite> items = itemsOfTables(batch);
                for (CommitListener listener : listeners) {
                    items.forEach(listener::committed);
                }
            }
        } else if (known != digest) {
            violations.add(
                    Property.LOG_AGREEMENT,
                    describe(replica)
                            + " applies another entry at LSN "
                            + batch.appliedLsn()
                            + " than was applied before");
        }
    }

    /**
     * Returns the writes of clients' items. It omits the group's own rows, rows derived from items,
     * entries of global indexes, and the ledger's records.
     */
    private List<StoreWrite> itemsOfTables(StoreBatch batch) {
        List<StoreWrite> items = new ArrayList<>();
        for (StoreWrite write : batch.writes()) {
            if (StoreKey.isItem(write.key())) {
                if (isOfClients(write)) {
                    items.add(write);
                }
            } else if (StoreKey.isRow(write.key()) && StoreKey.sourceOf(write.key()).isPresent()) {
                return List.of(); // The batch moves the position of an index.
            }
        }
        return items;
    }

    /**
     * The ledger is a table; its records do not have the key that all items of clients have. The
     * table of triggers is known by its first item, that of a mapping.
     */
    private boolean isOfClients(StoreWrite write) {
        if (write.key().length < Long.BYTES) {
            return true;
        }
        long table = ByteBuffer.wrap(write.key()).getLong();
        if (write instanceof StoreWrite.Put(var _, StoreValue value)) {
            AttributeValue key = StoredItem.parse(value).item().get(WorkloadItems.PARTITION_KEY);
            if (key == null || key.equals(new AttributeValue.S("mappings"))) {
                ignored.add(table);
            }
        }
        return !ignored.contains(table);
    }

    private static String describe(ReplicaKey replica) {
        return "the replica of group " + replica.group() + " on " + replica.node();
    }

    private static long digest(StoreBatch batch) {
        long digest = Arrays.hashCode(batch.state());
        for (StoreWrite write : batch.writes()) {
            digest = digest * 31 + Arrays.hashCode(write.key());
            if (write instanceof StoreWrite.Put put) {
                digest = digest * 31 + Arrays.hashCode(put.value().toArray());
            }
        }
        return digest;
    }

    /** The node has crashed; its replicas go on from what their stores still hold. */
    public void crashed(NodeId node) {
        lastLsn.keySet().removeIf(replica -> replica.node().equals(node));
        rebuilding.keySet().removeIf(replica -> replica.node().equals(node));
    }

    /** How many entries were committed. */
    public long entries() {
        return digests.values().stream().mapToLong(Map::size).sum();
    }
}
