package dev.stator.core.autoadmin;

import dev.stator.model.table.TableId;

/**
 * Waits until no router goes by a table as it was before a change: until every MemDS node knows the
 * change, or could not be told for a while, and then for as long as routers may use what they were
 * told before.
 */
final class Announcement {
    private final AdminContext context;
    private final TableId table;
    private boolean told;
    private long toldNanos;

    /** The change has just been told. */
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
