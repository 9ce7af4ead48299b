package dev.stator.archive.spool;

import dev.stator.protocol.archive.ArchiveOrders.FullCopyOrder;
import dev.stator.replication.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the progress of each full copy that auto-admin has ordered from this node. Any thread may
 * call.
 */
final class FullCopyOrders {
    private enum Progress {
        READING,
        /** All its pages are in the spool. */
        SPOOLED,
        /** It is uploaded or given up. */
        ENDED
    }

    private final Map<FullCopyOrder, Progress> orders = new LinkedHashMap<>();

    /** Takes the current orders, and returns whether they differ from the last. */
    synchronized boolean update(List<FullCopyOrder> present) {
        boolean changed = orders.keySet().retainAll(present);
        for (FullCopyOrder order : present) {
            changed |= orders.putIfAbsent(order, Progress.READING) == null;
        }
        return changed;
    }

    synchronized void read(FullCopyOrder order, boolean isComplete) {
        orders.replace(order, Progress.READING, isComplete ? Progress.SPOOLED : Progress.ENDED);
    }

    /** Returns the full copies that wait for an upload of their end. */
    synchronized List<FullCopyOrder> spooled() {
        return orders.keySet().stream()
                .filter(order -> orders.get(order) == Progress.SPOOLED)
                .toList();
    }

    synchronized void uploaded(List<FullCopyOrder> fullCopies) {
        fullCopies.forEach(order -> orders.replace(order, Progress.SPOOLED, Progress.ENDED));
    }

    synchronized List<GroupId> inProgress() {
        return orders.keySet().stream()
                .filter(order -> orders.get(order) != Progress.ENDED)
                .map(FullCopyOrder::group)
                .toList();
    }
}
