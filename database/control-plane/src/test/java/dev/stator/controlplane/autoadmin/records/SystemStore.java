package dev.stator.controlplane.autoadmin.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.jobs.Job;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The items of the system group as all its replicas agree on them, and checks of what auto-admins
 * make of them.
 */
public final class SystemStore {
    /** Items of a page, so that a few tables take several pages. */
    public int pageItems = 3;

    /** The number of writes that were applied. */
    public long writes;

    private final TreeMap<PlacementKey, Item> items = new TreeMap<>();
    private final TreeSet<TableId> everCreated = new TreeSet<>();
    private final TreeSet<GroupId> everGiven = new TreeSet<>();

    /** The creations of tables whose outcome the writer has not learned. */
    private final Set<PartitionRequest<?>> unconfirmed = new HashSet<>();

    /** Called when a table is made active. */
    public Consumer<TableRecord> whenActivated = record -> {};

    /** The tables and the dropped ones as the items are now; null once these have changed. */
    private @Nullable StoredTables stored;

    /** Every table has all its parts, at any moment. */
    private StoredTables stored() {
        if (stored == null) {
            StoredTables read = new StoredTables();
            in(PartItems.all()).forEach(read::addPart);
            in(SystemItems.allTables()).forEach(read::addTable);
            assertThat(read.isTorn()).as("a table lacks a part").isFalse();
            in(SystemItems.allDropped()).forEach(read::addDropped);
            stored = read;
        }
        return stored;
    }

    List<Item> in(KeyRange range) {
        return items.entrySet().stream()
                .filter(item -> range.contains(item.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the tables in the order of their names. */
    public List<TableRecord> tables() {
        return stored().live().stream()
                .map(StoredTables.StoredTable::record)
                .sorted(Comparator.comparing(record -> record.table().name()))
                .toList();
    }

    /** Returns the deleted tables whose streams are kept. */
    public List<TableRecord> dropped() {
        return stored().dropped().stream().map(StoredTables.StoredTable::record).toList();
    }

    public List<Backup> backups() {
        return in(BackupRecords.RANGE).stream().map(BackupRecords::decode).toList();
    }

    public List<ImportExport> transfers() {
        return in(ImportExportRecords.FORMAT.range()).stream()
                .map(ImportExportRecords.FORMAT::decode)
                .toList();
    }

    public List<Job> jobs() {
        RecordFormat<JobList> format = JobList.format(() -> FeatureLevel.HIGHEST);
        return item(format.key()).map(format.decode()).orElse(JobList.NONE).jobs();
    }

    /** Parts that nothing will ever name. */
    public List<?> unused() {
        return stored().unused();
    }

    /** Removes an item, as damage would. */
    void lose(Item item) {
        items.remove(SystemItems.keyOf(item));
    }

    /** Stores a dropped table, as an earlier auto-admin would have. */
    public void drop(TableRecord record) {
        items.put(
                SystemItems.droppedKey(record),
                SystemItems.encodeDropped(record, TableParts.NONE, "earlier"));
        stored = null;
    }

    /** Stores many tables at once, without the checks of a write. */
    public void seed(List<TableDescriptor> tables) {
        for (TableDescriptor table : tables) {
            Item item = SystemItems.encode(TableRecord.created(table, null), "earlier");
            items.put(SystemItems.keyOf(item), item);
        }
        stored = null;
        pageItems = tables.size();
        long next = tables.size() + 1L;
        items.put(
                SystemItems.COUNTERS_KEY,
                SystemItems.encode(new Counters(next, next, next), "earlier"));
    }

    private static boolean isTable(PlacementKey key) {
        return SystemItems.allTables().contains(key);
    }

    public Optional<Item> item(PlacementKey key) {
        return Optional.ofNullable(items.get(key));
    }

    public Optional<TableRecord> table(String account, String name) {
        return tables().stream()
                .filter(record ->
                        record.table().accountId().equals(account)
                                && record.table().name().equals(name))
                .findFirst();
    }

    public Optional<TableRecord> tableOf(GroupId group) {
        return tables().stream()
                .filter(record ->
                        record.table().allPartitions().stream()
                                .anyMatch(part -> part.groupId() == group.value()))
                .findFirst();
    }

    public boolean wasGiven(GroupId group) {
        return everGiven.contains(group);
    }

    /**
     * Applies a request or not, without telling the writer which. A creation must not be retried:
     * it would take effect again if the table was deleted meanwhile.
     */
    public void serveUnconfirmed(PartitionRequest<?> request, boolean apply) {
        serve(request, apply);
        if (request instanceof PartitionRequest.Write write
                && isTable(write.key())
                && write.condition().equals(Optional.of(SystemItems.ABSENT))) {
            unconfirmed.add(request);
        }
    }

    /** Serves a request as the leader's partition does; a write only if it is to be applied. */
    public PartitionResponse serve(PartitionRequest<?> request, boolean apply) {
        return switch (request) {
            case PartitionRequest.Get get -> {
                assertThat(get.consistent()).isTrue();
                yield new PartitionResponse.Got(Optional.ofNullable(items.get(get.key())), 1);
            }
            case PartitionRequest.Range range -> page(range);
            case PartitionRequest.Write write -> write(write, apply);
            case PartitionRequest.Prepare _,
                    PartitionRequest.Finish _,
                    PartitionRequest.ReadVersion _,
                    PartitionRequest.ReadChanges _,
                    PartitionRequest.FindKeptChanges _,
                    PartitionRequest.ReadItems _,
                    PartitionRequest.WriteBatch _,
                    PartitionRequest.Expire _ ->
                    throw new AssertionError("of the system group: " + request);
        };
    }

    private PartitionResponse page(PartitionRequest.Range range) {
        assertThat(range.consistent()).isTrue();
        assertThat(range.forward()).isTrue();
        List<Item> read = new ArrayList<>();
        int bound = Math.min(pageItems, range.bounds().maxItems());
        for (var entry : items.tailMap(range.range().from()).entrySet()) {
            if (!range.range().contains(entry.getKey())) {
                break;
            }
            Item item = entry.getValue();
            read.add(range.projection().map(projection -> projection.apply(item)).orElse(item));
            if (read.size() == bound) {
                return new PartitionResponse.Page(
                        read, read.size(), read.size(), 1, Optional.of(entry.getValue()));
            }
        }
        return new PartitionResponse.Page(read, read.size(), read.size(), 1, Optional.empty());
    }

    private PartitionResponse write(PartitionRequest.Write write, boolean apply) {
        assertThat(unconfirmed).as("creations of unknown outcome").doesNotContain(write);
        Item before = items.get(write.key());
        assertThat(write.condition()).as("every write is conditional").isPresent();
        if (!write.condition().get().matches(before)) {
            return new PartitionResponse.ConditionFailed(Optional.empty(), 1);
        }
        if (apply) {
            writes++;
            switch (write.change()) {
                case Change.Put(Item item) -> put(write.key(), before, item);
                case Change.Replicated _, Change.Purge _ ->
                        throw new AssertionError("a global system group");
                case Change.Load _ -> throw new AssertionError("a load of the system group");
                case Change.Delete() -> {
                    items.remove(write.key());
                    stored = null;
                }
                case Change.Update _ -> throw new AssertionError("not expected: " + write);
            }
        }
        return new PartitionResponse.Written(Optional.empty(), Optional.empty(), 1, 1);
    }

    private static TableRecord among(List<TableRecord> records, Item item) {
        TableId id = SystemItems.decodeTable(item).id();
        return records.stream().filter(record -> record.id().equals(id)).findFirst().orElseThrow();
    }

    private void put(PlacementKey key, @Nullable Item before, Item item) {
        List<TableRecord> earlier = isTable(key) ? tables() : List.of();
        items.put(key, item);
        stored = null;
        if (!isTable(key)) {
            return;
        }
        TableRecord record = among(tables(), item);
        if (before == null) {
            assertThat(everCreated.add(record.id())).as("created twice: %s", record).isTrue();
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                GroupId group = new GroupId(partition.groupId());
                assertThat(everGiven.add(group)).as("given twice: %s", group).isTrue();
            }
        } else {
            TableRecord old = among(earlier, before);
            Set<Long> known = new HashSet<>();
            old.table().allPartitions().forEach(partition -> known.add(partition.groupId()));
            assertThat(record.id()).isEqualTo(old.id());
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                if (!known.contains(partition.groupId())) {
                    GroupId group = new GroupId(partition.groupId());
                    assertThat(everGiven.add(group)).as("given twice: %s", group).isTrue();
                }
            }
            if (old.status() == TableStatus.CREATING && record.status() == TableStatus.ACTIVE) {
                whenActivated.accept(record);
            }
        }
    }
}
