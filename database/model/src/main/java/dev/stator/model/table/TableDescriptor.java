package dev.stator.model.table;

import dev.stator.generator.Withers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * A table's metadata, except for the counts that its partitions keep. The system group stores it,
 * DescribeTable reports it, and requests are routed by it.
 *
 * @param partitions in the order of their ranges, which cover all keys without gap or overlap;
 *     empty until the table has them, and in its {@link #header}
 */
@Withers
public record TableDescriptor(
        TableIdentity identity,
        TableStatus status,
        TableSchema schema,
        TableSettings settings,
        List<PartitionDescriptor> partitions)
        implements TableDescriptorWithers {
    public TableDescriptor {
        partitions = List.copyOf(partitions);
    }

    public String accountId() {
        return identity.accountId();
    }

    public String name() {
        return identity.name();
    }

    public TableId id() {
        return identity.id();
    }

    /** Returns whether a restore is filling the table. */
    public boolean isRestoring() {
        return settings.restore() != null;
    }

    /** Returns whether the table lacks items, so that it answers DescribeTable only. */
    public boolean isBeingFilled() {
        return isRestoring() || isNewReplica();
    }

    /**
     * Returns when the table was created, or a restore or other regions had filled it. The archive
     * also has earlier points in time, with only a part of the items.
     */
    public long completeSinceMillis() {
        TableSettings.Restored restored = settings.restored();
        return Math.max(
                restored == null ? identity.createdAtMillis() : restored.endedMillis(),
                settings.former().seededMillis());
    }

    /** Returns whether other regions have not finished seeding the table. */
    public boolean isNewReplica() {
        GlobalTable global = settings.global();
        return global == null
                ? settings.former().isIncomplete()
                : global.own().status() == GlobalTable.Status.CREATING;
    }

    /**
     * Returns the status that decides whether the table accepts changes. It reflects the statuses
     * of a global table's replicas.
     */
    public TableStatus effectiveStatus() {
        GlobalTable global = settings.global();
        if (global == null) {
            return isNewReplica() && status != TableStatus.DELETING ? TableStatus.CREATING : status;
        }
        return switch (global.own().status()) {
            case CREATING -> TableStatus.CREATING;
            case DELETING -> TableStatus.DELETING;
            case ACTIVE, DISASSOCIATING -> global.areAllActive() ? status : TableStatus.UPDATING;
        };
    }

    /**
     * Returns the status for DescribeTable. It also reflects faults and pending changes in other
     * regions, for which no request is refused.
     */
    public TableStatus describedStatus() {
        GlobalTable global = settings.global();
        TableStatus effective = effectiveStatus();
        if (global == null || effective != TableStatus.ACTIVE) {
            return effective;
        }
        if (global.own().fault() == GlobalTable.Fault.REFUSED) {
            return TableStatus.REPLICATION_NOT_AUTHORIZED;
        }
        return global.isChangeInProgress() ? TableStatus.UPDATING : effective;
    }

    /** Returns whether clients may read and write items. */
    public boolean servesItems() {
        GlobalTable global = settings.global();
        GlobalTable.Status own = global == null ? GlobalTable.Status.ACTIVE : global.own().status();
        return status.servesItems() && !isNewReplica() && own != GlobalTable.Status.DELETING;
    }

    /** Returns whether a restore keeps the table closed to clients. */
    public boolean isClosed() {
        Restore restore = settings.restore();
        return restore != null && restore.isClosed();
    }

    /** Returns the feature level that a CreateTable of this table needs. */
    public int levelToCreate() {
        if (settings.global() != null || !schema.vectorIndexes().isEmpty()) {
            return 10;
        }
        return settings.stream() == null ? 1 : 2;
    }

    public KeySchema key() {
        return schema.key();
    }

    /**
     * Returns the table header, which routers use: a copy without the partitions of the table and
     * its indexes.
     */
    public TableDescriptor header() {
        return withPartitions(_ -> List.of());
    }

    /**
     * Returns a copy with other partitions.
     *
     * @param of returns the partitions of the table or global index with an id
     */
    public TableDescriptor withPartitions(Function<TableId, List<PartitionDescriptor>> of) {
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : schema.globalIndexes()) {
            TableId owner = index.placement().id();
            indexes.add(index.withPlacement(new SecondaryIndex.Placement(owner, of.apply(owner))));
        }
        return new TableDescriptor(
                identity, status, schema.withGlobalIndexes(indexes), settings, of.apply(id()));
    }

    /**
     * Returns the table's partitions, then those of each global secondary index, by their owner.
     */
    public SequencedMap<TableId, List<PartitionDescriptor>> partitionsByOwner() {
        SequencedMap<TableId, List<PartitionDescriptor>> all = new LinkedHashMap<>();
        all.put(id(), partitions);
        for (SecondaryIndex.Global index : schema.globalIndexes()) {
            all.putIfAbsent(index.placement().id(), index.placement().partitions());
        }
        return all;
    }

    /** Returns the table's partitions, and those of its global secondary indexes. */
    public List<PartitionDescriptor> allPartitions() {
        List<PartitionDescriptor> all = new ArrayList<>(partitions);
        for (SecondaryIndex.Global index : schema.globalIndexes()) {
            all.addAll(index.placement().partitions());
        }
        return all;
    }

    /** Returns the number of {@link #allPartitions}. */
    public int partitionCount() {
        int count = partitions.size();
        for (SecondaryIndex.Global index : schema.globalIndexes()) {
            count += index.placement().partitions().size();
        }
        return count;
    }
}
