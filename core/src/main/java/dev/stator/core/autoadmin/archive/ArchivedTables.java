package dev.stator.core.autoadmin.archive;

import dev.stator.core.wire.ArchiveAssignment.Pin;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.Restore;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.wire.ArchiveAssignment.Partition;
import dev.stator.core.wire.ArchiveAssignment.Table;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the tables' records to know which tables are archived, and for how long. The system
 * group's table is kept as long as any other, since it describes them.
 */
final class ArchivedTables {
    /** With the setting {@code archive}, every table can be restored for so many days. */
    private static final int DAYS_MIN = 1;

    private static final List<Partition> SYSTEM =
            List.of(new Partition(GroupId.SYSTEM, KeyRange.ALL));

    private final boolean archivesAll;
    private final NavigableMap<TableId, Table> byId = new TreeMap<>();

    /** The moments that running restores read, by their targets. */
    private final NavigableMap<TableId, Pin> pins = new TreeMap<>();

    private @Nullable List<Table> all;

    ArchivedTables(boolean archivesAll) {
        this.archivesAll = archivesAll;
    }

    /** Returns whether the table was not archived before. */
    boolean changed(TableRecord record) {
        Restore restore = record.table().settings().restore();
        if (restore != null && restore.phase() == Restore.Phase.LOADING) {
            pins.put(record.id(), new Pin(restore.source(), restore.atMicros()));
        } else {
            pins.remove(record.id());
        }
        PointInTimeRecovery recovery = record.table().settings().recovery();
        int days = Math.max(recovery == null ? 0 : recovery.periodDays(), archivesAll ? DAYS_MIN : 0);
        if (days == 0) {
            forget(record.id());
            return false;
        }
        List<Partition> partitions =
                record.table().partitions().stream()
                        .map(each -> new Partition(new GroupId(each.groupId()), each.range()))
                        .toList();
        all = null;
        Table table = new Table(record.id(), TimeUnit.DAYS.toMillis(days), partitions);
        return byId.put(record.id(), table) == null;
    }

    void removed(TableId table) {
        pins.remove(table);
        forget(table);
    }

    private void forget(TableId table) {
        if (byId.remove(table) != null) {
            all = null;
        }
    }

    boolean isEmpty() {
        return !archivesAll && byId.isEmpty();
    }

    boolean contains(TableId table) {
        return table.equals(TableId.NONE) ? !isEmpty() : byId.containsKey(table);
    }

    /** Returns the archived tables in order, the system group's first. */
    List<Table> all() {
        if (all == null) {
            List<Table> tables = new ArrayList<>(byId.values());
            if (!isEmpty()) {
                long longestMillis =
                        tables.stream()
                                .mapToLong(Table::retentionMillis)
                                .reduce(TimeUnit.DAYS.toMillis(DAYS_MIN), Math::max);
                tables.addFirst(new Table(TableId.NONE, longestMillis, SYSTEM));
            }
            all = List.copyOf(tables);
        }
        return all;
    }

    List<Pin> pins() {
        return List.copyOf(pins.values());
    }

    List<TableId> ids() {
        return all().stream().map(Table::id).toList();
    }
}
