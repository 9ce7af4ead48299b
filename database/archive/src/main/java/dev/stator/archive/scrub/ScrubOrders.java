package dev.stator.archive.scrub;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** What a node knows of the epoch and its tables from auto-admin's orders. Any thread may call. */
final class ScrubOrders {
    /**
     * How many orders must arrive after a table was looked up. The first may have been sent before
     * the lookup.
     */
    private static final int ORDERS_AWAITED = 2;

    private @Nullable ArchiveOrders last;

    /**
     * The orders account for all tables up to this id, because they were sent after that table was
     * created.
     */
    private long knownId;

    private long askedId;
    private int awaited;

    synchronized void take(ArchiveOrders orders) {
        last = orders;
        if (awaited > 0 && --awaited == 0) {
            knownId = askedId;
        }
    }

    /** Returns the epoch, or zero while none is known. */
    synchronized long epoch() {
        return last == null ? 0 : last.epoch();
    }

    /** Returns whether only the manifest can tell if the table is archived. */
    synchronized boolean omits(TableId table) {
        return last != null && last.omits(table);
    }

    synchronized boolean names(TableId table) {
        return last != null && Collections.binarySearch(last.tables(), table) >= 0;
    }

    /**
     * Returns whether an id that the orders do not name is known to be unarchived. Where all tables
     * are archived it is a global index, or a table that is younger than the orders.
     */
    synchronized boolean excludes(TableId table) {
        if (last == null || names(table) || omits(table)) {
            return false;
        } else if (!last.spoolsAll() || table.value() <= knownId) {
            return true;
        } else if (awaited == 0) {
            askedId = table.value();
            awaited = ORDERS_AWAITED;
        }
        return false;
    }
}
