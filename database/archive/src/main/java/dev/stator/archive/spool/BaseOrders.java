package dev.stator.archive.spool;

import dev.stator.protocol.archive.ArchiveOrders.Base;
import dev.stator.replication.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How far the node has got with each base that is ordered of it. Any thread may call. */
final class BaseOrders {
    private enum Progress {
        READING,
        /** The spool was given all of it. */
        SPOOLED,
        /** It is uploaded or given up. */
        ENDED
    }

    private final Map<Base, Progress> orders = new LinkedHashMap<>();

    /** Takes the present orders, and returns whether they differ from the last. */
    synchronized boolean become(List<Base> present) {
        boolean changed = orders.keySet().retainAll(present);
        for (Base order : present) {
            changed |= orders.putIfAbsent(order, Progress.READING) == null;
        }
        return changed;
    }

    synchronized void read(Base order, boolean isWhole) {
        orders.replace(order, Progress.READING, isWhole ? Progress.SPOOLED : Progress.ENDED);
    }

    /** Returns the bases that wait for an upload of their end. */
    synchronized List<Base> spooled() {
        return orders.keySet().stream()
                .filter(order -> orders.get(order) == Progress.SPOOLED)
                .toList();
    }

    synchronized void uploaded(List<Base> bases) {
        bases.forEach(order -> orders.replace(order, Progress.SPOOLED, Progress.ENDED));
    }

    synchronized List<GroupId> underWay() {
        return orders.keySet().stream()
                .filter(order -> orders.get(order) != Progress.ENDED)
                .map(Base::group)
                .toList();
    }
}
