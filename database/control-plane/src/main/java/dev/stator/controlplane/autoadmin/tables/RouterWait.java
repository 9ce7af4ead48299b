package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.table.TableId;

/**
 * Waits until no router uses the old state of a changed table. It first waits until every MemDS
 * node has confirmed the change or is down, and then until the routers' caches have expired.
 */
final class RouterWait {
    private final AdminContext context;
    private final TableId table;
    private boolean isConfirmed;
    private long confirmedNanos;

    /** Begins the wait. The caller has just published the change to MemDS. */
    RouterWait(AdminContext context, TableId table) {
        this.context = context;
        this.table = table;
    }

    boolean isOver() {
        if (!isConfirmed && context.feed().isConfirmed(table)) {
            isConfirmed = true;
            confirmedNanos = context.nowNanos();
        }
        return isConfirmed
                && context.nowNanos() - confirmedNanos >= context.periods().routerCacheNanos();
    }
}
