package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.table.TableId;

/**
 * Waits until no router uses the old state of a changed table. It first waits until every MemDS
 * node has confirmed the change or is away, and then until the routers' caches have expired.
 */
final class Announcement {
    private final AdminContext context;
    private final TableId table;
    private boolean told;
    private long toldNanos;

    /** Begins the wait. The caller has just published the change to MemDS. */
    Announcement(AdminContext context, TableId table) {
        this.context = context;
        this.table = table;
    }

    boolean isKnown() {
        if (!told && context.feed().isTold(table)) {
            told = true;
            toldNanos = context.nowNanos();
        }
        return told && context.nowNanos() - toldNanos >= context.periods().routerCacheNanos();
    }
}
