package dev.stator.controlplane.autoadmin.streams;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Passes over all tables periodically, a bounded number of partitions with each tick. */
final class PeriodicTableScan {
    private static final int PARTITIONS_MAX = 2_048;

    private final AdminContext context;
    private final long periodNanos;

    /** The last table that the pass has finished; null between two passes. */
    private @Nullable TableId done;

    private long beginAtNanos;
    private long advancedAtNanos;

    PeriodicTableScan(AdminContext context, long periodNanos) {
        this.context = context;
        this.periodNanos = periodNanos;
        this.beginAtNanos = context.nowNanos();
    }

    /**
     * @param visit returns false to get the same table again with the next call. A table that holds
     *     the pass up for two periods is left to the next pass
     */
    void advance(Predicate<TableRecord> visit) {
        if (done == null && beginAtNanos - context.nowNanos() <= 0) {
            beginAtNanos = context.nowNanos() + periodNanos;
            done = TablePage.START;
            advancedAtNanos = context.nowNanos();
        }
        int partitions = 0;
        while (done != null && partitions < PARTITIONS_MAX) {
            TableRecord record = context.tables().after(done).orElse(null);
            if (record == null) {
                done = null;
            } else if (visit.test(record)
                    || context.nowNanos() - advancedAtNanos >= 2 * periodNanos) {
                advancedAtNanos = context.nowNanos();
                done = record.id();
                partitions += record.table().partitionCount();
            } else {
                return;
            }
        }
    }
}
