package dev.stator.simulator.recovery;

import dev.stator.model.Item;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The backups and points in time that a cluster must be able to restore. */
final class Expectations {
    /** A table with point-in-time recovery. */
    record RecoverableTable(String name, int periodDays, WriteLog writes) {}

    /** A point in time of a table. */
    record PointInTime(RecoverableTable table, long millis) {
        @Override
        public String toString() {
            return table.name() + " at " + millis;
        }

        boolean isAmong(List<Loss> losses) {
            return losses.stream()
                    .anyMatch(loss ->
                            loss.kind() == LossKind.WINDOW
                                    && loss.table().equals(Optional.of(table.name())));
        }
    }

    /**
     * A backup that was AVAILABLE.
     *
     * @param fromMillis it has the writes that were acknowledged before this time
     * @param toMillis it has none that was called after this time
     */
    record ExpectedBackup(
            String arn, WriteLog writes, long fromMillis, long toMillis, long expiryMillis) {
        @Override
        public String toString() {
            return arn;
        }

        /** Returns the end of the ARN, from the table's name on. */
        String path() {
            return arn.substring(arn.indexOf('/') + 1);
        }

        boolean isAmong(List<Loss> losses) {
            return losses.stream().anyMatch(loss -> loss.id().endsWith("/" + path()));
        }
    }

    /** Anything that expires within this time is no longer checked. */
    private static final long MARGIN_MILLIS = TimeUnit.HOURS.toMillis(2);

    final List<RecoverableTable> tables = new ArrayList<>();
    final List<ExpectedBackup> backups = new ArrayList<>();

    /** The points in time that a recovery window has included. */
    final List<PointInTime> points = new ArrayList<>();

    /** What the first restore of each backup gave, by ARN. */
    final Map<String, Map<String, Item>> restored = new TreeMap<>();

    /** Returns the earliest time that a table's period surely covers. */
    static long earliestMillis(RecoverableTable table, long nowMillis) {
        return nowMillis - TimeUnit.DAYS.toMillis(table.periodDays()) + MARGIN_MILLIS;
    }

    void expire(long nowMillis) {
        backups.removeIf(backup -> backup.expiryMillis() < nowMillis + MARGIN_MILLIS);
        points.removeIf(point ->
                !tables.contains(point.table())
                        || point.millis() < earliestMillis(point.table(), nowMillis));
    }
}
