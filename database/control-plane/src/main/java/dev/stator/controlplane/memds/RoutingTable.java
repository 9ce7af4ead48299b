package dev.stator.controlplane.memds;

import dev.stator.controlplane.memds.PerkleTree.Entry;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tables by name and by identifier, and their partitions: what a MemDS node knows. A group is known
 * as long as its table or index is.
 */
final class RoutingTable {
    /** The tables as they were pushed, in full or as table headers, without routes. */
    private PerkleTree<TableEntry> byName = PerkleTree.empty(RoutingTable::content);

    private PerkleTree<TableEntry> byId = PerkleTree.empty(RoutingTable::content);
    private final PartitionTree partitions = new PartitionTree();

    /**
     * The identifiers of the tables and their global secondary indexes. The set is never iterated.
     */
    private final Set<TableId> owners = new HashSet<>();

    private long changes;

    /** Returns how often a table was added, removed, or changed in a way that routers see. */
    long changes() {
        return changes;
    }

    int size() {
        return byId.size();
    }

    PartitionTree partitions() {
        return partitions;
    }

    /** Returns whether a table or a global secondary index has this identifier. */
    boolean has(TableId owner) {
        return owners.contains(owner);
    }

    /** Returns the tables with the lowest identifiers, as they were pushed. */
    List<TableDescriptor> first(int count) {
        List<TableDescriptor> first = new ArrayList<>();
        for (var rest = byId.all().iterator(); rest.hasNext() && first.size() < count; ) {
            first.add(rest.next().value().table());
        }
        return first;
    }

    Optional<TableDescriptor> find(TableId table) {
        return Optional.ofNullable(byId.get(idKey(table))).map(TableEntry::table);
    }

    TableDescriptor withPartitions(TableDescriptor table) {
        return table.withPartitions(
                owner -> partitions.all(owner).stream().map(KnownPartition::partition).toList());
    }

    /**
     * Returns the table as it was pushed. A closed table is not found by name; routers find only
     * its partitions.
     */
    Optional<TableDescriptor> find(String accountId, String tableName) {
        return Optional.ofNullable(byName.get(nameKey(accountId, tableName)))
                .map(TableEntry::table)
                .filter(table -> !table.isClosed());
    }

    void put(TableEntry pushed) {
        TableDescriptor table = pushed.table();
        TableEntry entry = new TableEntry(table, pushed.version(), List.of());
        TableEntry before = byId.get(idKey(table.id()));
        boolean isChanged = before == null || !before.table().equals(table);
        if (isChanged || !entry.equals(before)) { // Most pushes repeat an unchanged table.
            byId = byId.with(idKey(table.id()), entry);
            byName = byName.with(nameKey(table), entry);
        }
        if (isChanged) {
            changes++;
            Map<TableId, List<PartitionDescriptor>> current = table.partitionsByOwner();
            if (before != null) {
                ownersOf(before).stream()
                        .filter(id -> !current.containsKey(id))
                        .forEach(this::drop);
            }
            current.forEach(this::put);
        }
        pushed.routes().forEach(route -> partitions.put(route, isChanged));
    }

    /**
     * Replaces all partitions of an owner. The list is empty if they arrive in chunks, and the
     * known ones then stay.
     */
    private void put(TableId owner, List<PartitionDescriptor> all) {
        owners.add(owner);
        if (all.isEmpty()) {
            return;
        }
        List<KnownPartition> known = partitions.all(owner);
        partitions.remove(owner);
        all.forEach(partition -> partitions.put(owner, partition));
        for (KnownPartition partition : known) {
            GroupRoute report = partition.report();
            if (report != null) {
                partitions.put(report, false);
            }
        }
    }

    void put(TableChunk chunk) {
        Set<GroupId> changed = new HashSet<>();
        for (OwnedPartition owned : chunk.partitions()) {
            if (has(owned.owner()) && partitions.put(owned.owner(), owned.partition())) {
                changed.add(new GroupId(owned.partition().groupId()));
            }
        }
        chunk.routes().forEach(route -> partitions.put(route, changed.contains(route.group())));
    }

    /**
     * Returns whether all partitions of the chunk's table are known. There may be more than the
     * chunk counts, since leaders report splits.
     */
    boolean isComplete(TableChunk chunk) {
        TableEntry table = byId.get(idKey(chunk.table()));
        return table != null
                && ownersOf(table).stream().mapToLong(partitions::count).sum()
                        >= chunk.partitionCount()
                && ownersOf(table).stream().allMatch(partitions::coversAllKeys);
    }

    private static Set<TableId> ownersOf(TableEntry table) {
        return table.table().partitionsByOwner().keySet();
    }

    private void drop(TableId owner) {
        owners.remove(owner);
        partitions.remove(owner);
    }

    void remove(TableId table) {
        Bytes idKey = idKey(table);
        TableEntry entry = byId.get(idKey);
        if (entry == null) {
            return;
        }
        changes++;
        ownersOf(entry).forEach(this::drop);
        byId = byId.without(idKey);
        Bytes nameKey = nameKey(entry.table());
        TableEntry named = byName.get(nameKey);
        if (named != null && named.table().id().equals(table)) {
            byName = byName.without(nameKey);
        }
    }

    /** Stores the tables of a page, and drops every other table that is in its range. */
    void replace(TablePage page) {
        List<TableId> gone = new ArrayList<>();
        for (Entry<TableEntry> entry : byId.greaterThan(idKey(page.after()))) {
            TableId id = entry.value().table().id();
            if (id.compareTo(page.upTo()) > 0) {
                break;
            }
            gone.add(id);
        }
        for (TableEntry table : page.tables()) {
            gone.remove(table.table().id());
        }
        gone.forEach(this::remove);
        page.tables().forEach(this::put);
    }

    /** Returns a digest that is equal exactly on MemDS nodes with the same contents. */
    Bytes digest() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeBytes(byId.digest());
        writer.writeBytes(partitions.digest(Bytes.EMPTY));
        return writer.toBytes();
    }

    private static Bytes idKey(TableId table) {
        return PartitionTree.prefix(table);
    }

    private static Bytes nameKey(TableDescriptor table) {
        return nameKey(table.accountId(), table.name());
    }

    private static Bytes nameKey(String accountId, String tableName) {
        BinaryWriter writer = new BinaryWriter(64);
        writer.writeString(accountId);
        writer.writeString(tableName);
        return writer.toBytes();
    }

    private static Bytes content(TableEntry table) {
        BinaryWriter writer = new BinaryWriter(2 * Long.BYTES);
        writer.writeFixed64(table.table().id().value());
        writer.writeFixed64(table.version());
        return writer.toBytes();
    }
}
