package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.ProtectedTables;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps the record of the {@link ProtectedTables} current. With it, a term that begins while the
 * object store is down can delete a table as its predecessor would have.
 */
final class ProtectedTablesUpdater {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The archive keeps each version of the record, so a longer one changes less often. */
    private static final long REVIEW_NANOS_PER_TABLE = TimeUnit.MILLISECONDS.toNanos(10);

    private final AdminContext context;

    /**
     * Since when each table has point-in-time recovery, also those that were removed since the last
     * review.
     */
    private final NavigableMap<TableId, Long> enabledSinceMillis = new TreeMap<>();

    private long reviewedNanos;
    private boolean isWriting;

    ProtectedTablesUpdater(AdminContext context) {
        this.context = context;
        reviewedNanos = context.nowNanos() - REVIEW_NANOS;
    }

    void changed(TableRecord record) {
        PointInTimeRecovery recovery = record.table().settings().recovery();
        if (recovery != null) {
            enabledSinceMillis.put(record.id(), recovery.sinceMillis());
        } else {
            enabledSinceMillis.remove(record.id());
        }
    }

    void review(Predicate<TableId> hasRestorePoint) {
        if (isWriting
                || context.records().level() < FeatureLevel.PROTECTED_TABLES
                || context.nowNanos() - reviewedNanos
                        < REVIEW_NANOS + REVIEW_NANOS_PER_TABLE * enabledSinceMillis.size()) {
            return;
        }
        reviewedNanos = context.nowNanos();
        enabledSinceMillis.keySet().removeIf(table -> context.tables().find(table).isEmpty());
        SortedSet<TableId> tables =
                enabledSinceMillis.keySet().stream()
                        .filter(hasRestorePoint)
                        .limit(ProtectedTables.TABLES_MAX)
                        .collect(Collectors.toCollection(TreeSet::new));
        long sinceMillis =
                tables.stream()
                        .map(enabledSinceMillis::get)
                        .mapToLong(Long::longValue)
                        .max()
                        .orElse(0);
        ProtectedTables recorded = context.records().protectedTables();
        if (!tables.equals(recorded.tables()) || sinceMillis != recorded.sinceMillis()) {
            submit(sinceMillis, tables, recorded.isCheckStalled());
        }
    }

    void recordCheck(boolean isStalled) {
        ProtectedTables recorded = context.records().protectedTables();
        if (!isWriting
                && context.records().level() >= FeatureLevel.PROTECTED_TABLES
                && isStalled != recorded.isCheckStalled()) {
            submit(recorded.sinceMillis(), recorded.tables(), isStalled);
        }
    }

    private void submit(long sinceMillis, SortedSet<TableId> tables, boolean isCheckStalled) {
        isWriting = true;
        context.changeQueue().submit(() -> write(sinceMillis, tables, isCheckStalled));
    }

    private void write(long sinceMillis, SortedSet<TableId> tables, boolean isCheckStalled) {
        Runnable finished =
                () -> {
                    isWriting = false;
                    context.changeQueue().finished();
                };
        ProtectedTables before = context.records().protectedTables();
        context.records()
                .replace(
                        before,
                        new ProtectedTables(
                                before.version() + 1, sinceMillis, tables, isCheckStalled),
                        commit -> {
                            if (commit == Commit.DONE) {
                                finished.run();
                            } else {
                                context.records().loadEpoch(finished);
                            }
                        });
    }
}
