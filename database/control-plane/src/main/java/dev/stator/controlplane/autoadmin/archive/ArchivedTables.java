package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.Restore;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveAssignment.Table;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.AssignedTables;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows the tables' records to know which tables are archived, and for how long. The source of a
 * running restore stays archived whatever its setting, since the archive may not have reached its
 * point in time yet.
 */
final class ArchivedTables {
    /** With the setting {@code archive}, every table can be restored for this many days. */
    static final int DAYS_MIN = 1;

    /**
     * The system group's table. It has the longest recovery window, because it also describes the
     * tables that were deleted.
     */
    private static final Table SYSTEM =
            new Table(
                    TableId.NONE,
                    0,
                    TimeUnit.DAYS.toMillis(PointInTimeRecovery.PERIOD_DAYS_MAX),
                    List.of(new Partition(GroupId.SYSTEM, KeyRange.ALL)));

    private final TableRecords records;
    private final boolean archivesAll;
    private AssignedTables all = AssignedTables.of(List.of(SYSTEM));

    /** The points in time that running restores read, by their targets. */
    private final NavigableMap<TableId, Pin> pins = new TreeMap<>();

    private final List<Supplier<List<Pin>>> pinSources = new ArrayList<>();

    /** The pins that each source has last returned. */
    private List<List<Pin>> sourcePins = List.of();

    private Set<TableId> pinnedTables = Set.of();
    private @Nullable List<Pin> allPins;

    private @Nullable List<TableId> ids;

    ArchivedTables(TableRecords records, boolean archivesAll) {
        this.records = records;
        this.archivesAll = archivesAll;
    }

    /** Returns whether the table has begun to be archived. */
    boolean changed(TableRecord record) {
        Restore restore = record.table().settings().restore();
        if (restore != null
                && restore.origin() instanceof Restore.PointInTime
                && restore.phase() == Restore.Phase.LOADING) {
            pins.put(record.id(), new Pin(restore.source(), restore.atMicros()));
            allPins = null;
            records.find(restore.source()).ifPresent(this::follow);
        } else {
            unpin(record.id());
        }
        return follow(record);
    }

    void addPinSource(Supplier<List<Pin>> source) {
        pinSources.add(source);
    }

    /** Polls the pin sources, and returns whether a table has begun to be archived. */
    boolean refreshPins() {
        List<List<Pin>> named = pinSources.stream().map(Supplier::get).toList();
        if (named.equals(sourcePins)) {
            return false;
        }
        Set<TableId> concerned = new TreeSet<>(pinnedTables);
        sourcePins = named;
        pinnedTables =
                named.stream()
                        .flatMap(List::stream)
                        .map(Pin::table)
                        .collect(Collectors.toCollection(TreeSet::new));
        concerned.addAll(pinnedTables);
        ids = null;
        allPins = null;
        boolean hasBegun = false;
        for (TableId table : concerned) {
            hasBegun |= records.find(table).map(this::follow).orElse(false);
        }
        return hasBegun;
    }

    void removed(TableId table) {
        unpin(table);
        forget(table);
    }

    private void unpin(TableId target) {
        Pin pin = pins.remove(target);
        if (pin != null) {
            allPins = null;
            records.find(pin.table()).ifPresent(this::follow);
        }
    }

    private boolean follow(TableRecord record) {
        PointInTimeRecovery recovery = record.table().settings().recovery();
        boolean isImplied = archivesAll && !isExempt(record.table());
        if (recovery == null && !isImplied && !isPinned(record.id())) {
            forget(record.id());
            return false;
        }
        long retentionMillis =
                TimeUnit.DAYS.toMillis(recovery == null ? DAYS_MIN : recovery.periodDays());
        List<Partition> partitions =
                record.table().partitions().stream()
                        .map(each -> new Partition(new GroupId(each.groupId()), each.range()))
                        .toList();
        long createdMillis = record.table().identity().createdAtMillis();
        boolean isNew = all.find(record.id()) == null;
        all =
                all.with(
                        record.id(),
                        new Table(record.id(), createdMillis, retentionMillis, partitions));
        ids = null;
        return isNew;
    }

    private boolean isPinned(TableId table) {
        return pinnedTables.contains(table)
                || pins.values().stream().anyMatch(pin -> pin.table().equals(table));
    }

    private void forget(TableId table) {
        all = all.with(table, null);
        ids = null;
    }

    /**
     * Returns whether nothing is archived. Any pin keeps the system group archived, because that
     * holds the records of the backups of deleted tables.
     */
    boolean isEmpty() {
        return !archivesAll && all.size() == 1 && pinnedTables.isEmpty();
    }

    boolean contains(TableId table) {
        return all().find(table) != null;
    }

    /**
     * Returns whether this is an internal table that no restore uses. Event source mappings are not
     * restored, because a restored table has a new stream.
     */
    private static boolean isExempt(TableDescriptor table) {
        return CanaryAccount.owns(table) || SystemAccount.isConsumersTable(table);
    }

    /** Returns whether a group is known to belong to a global index or to an exempt table. */
    boolean isNeverArchived(GroupId group) {
        return records.tableOf(group)
                .flatMap(records::find)
                .map(TableRecord::table)
                .filter(table ->
                        (isExempt(table) && !contains(table.id()))
                                || table.schema().globalIndexes().stream()
                                        .flatMap(index -> index.placement().partitions().stream())
                                        .anyMatch(
                                                partition -> partition.groupId() == group.value()))
                .isPresent();
    }

    /** Returns the archived tables in order, the system group's first. */
    AssignedTables all() {
        return isEmpty() ? AssignedTables.NONE : all;
    }

    List<Pin> pins() {
        if (allPins == null) {
            List<Pin> joined = new ArrayList<>(pins.values());
            sourcePins.forEach(joined::addAll);
            allPins = List.copyOf(joined);
        }
        return allPins;
    }

    /** Returns the tables that orders name at a feature level. */
    List<TableId> ids(int level) {
        int size = all().size();
        int count =
                archivesAll && level >= FeatureLevel.LARGE_ARCHIVES
                        ? Math.min(size, ArchiveOrders.TABLES_MAX)
                        : size;
        if (ids == null || ids.size() != count) {
            ids = List.copyOf(all().subList(size - count, size).stream().map(Table::id).toList());
        }
        return ids;
    }
}
