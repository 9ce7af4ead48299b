package dev.stator.core.autoadmin.archive;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.Commit;
import dev.stator.core.autoadmin.records.ProtectedTables;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.model.table.TableId;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps the record of the {@link ProtectedTables} current. With it, a tenure that begins while the
 * object store is down can delete a table as its predecessor would have.
 */
final class Protection {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The archive keeps each version of the record, so a longer one changes less often. */
    private static final long REVIEW_NANOS_PER_TABLE = TimeUnit.MILLISECONDS.toNanos(10);

    private final AdminContext context;

    /**
     * The tables with point-in-time recovery, and those that were removed since the last review.
     */
    private final SortedSet<TableId> promised = new TreeSet<>();

    private long reviewedNanos;
    private boolean isWriting;

    Protection(AdminContext context) {
        this.context = context;
        reviewedNanos = context.nowNanos() - REVIEW_NANOS;
    }

    void changed(TableRecord record) {
        if (record.table().settings().recovery() != null) {
            promised.add(record.id());
        } else {
            promised.remove(record.id());
        }
    }

    void review(Predicate<TableId> hasMoment) {
        if (isWriting
                || context.records().level() < FeatureLevel.PROTECTED_TABLES
                || context.nowNanos() - reviewedNanos
                        < REVIEW_NANOS + REVIEW_NANOS_PER_TABLE * promised.size()) {
            return;
        }
        reviewedNanos = context.nowNanos();
        promised.removeIf(table -> context.tables().find(table).isEmpty());
        SortedSet<TableId> tables =
                promised.stream()
                        .filter(hasMoment)
                        .limit(ProtectedTables.TABLES_MAX)
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!tables.equals(context.records().protectedTables().tables())) {
            isWriting = true;
            context.tasks().submit(() -> write(tables));
        }
    }

    private void write(SortedSet<TableId> tables) {
        Runnable finished =
                () -> {
                    isWriting = false;
                    context.tasks().finished();
                };
        ProtectedTables before = context.records().protectedTables();
        context.records()
                .replace(
                        before,
                        new ProtectedTables(before.version() + 1, tables),
                        commit -> {
                            if (commit == Commit.DONE) {
                                finished.run();
                            } else {
                                context.records().loadEpoch(finished);
                            }
                        });
    }
}
