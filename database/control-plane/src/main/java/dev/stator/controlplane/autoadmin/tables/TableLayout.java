package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.placement.Placement;
import dev.stator.controlplane.autoadmin.records.Counters;
import dev.stator.controlplane.autoadmin.reports.ProvisionedShare;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;

/**
 * Assigns identifiers, partitions and members to a new table and to new global secondary indexes.
 * An index gets as many partitions as a table of its throughput.
 */
final class TableLayout {
    private final Placement placement;
    private final Counters first;
    private final int shards;
    private final boolean savesPartitions;
    private int tables;
    private int groups;

    TableLayout(AdminContext context) {
        this.placement =
                Placement.among(
                        context.records().nodes().nodes(),
                        node ->
                                context.failures().isDown(node)
                                        || context.host().speeds().isSlow(node),
                        context.usage().freeCapacity());
        this.first = context.records().counters();
        this.shards = context.host().shardsOfEachTable();
        this.savesPartitions = context.savesPartitions();
    }

    /** Returns the counters after the identifiers that this layout has used. */
    Counters countersAfter() {
        return first.after(tables, groups);
    }

    TableId newTableId() {
        return new TableId(first.nextTable() + tables++);
    }

    /** A table with a stream has its usual partitions, because consumers see them as shards. */
    List<PartitionDescriptor> partitions(TableSettings settings) {
        return partitions(settings.billing(), savesPartitions && settings.stream() == null);
    }

    private List<PartitionDescriptor> partitions(TableSettings.Billing billing, boolean areFewest) {
        List<PartitionDescriptor> partitions = new ArrayList<>();
        List<KeyRange> ranges =
                areFewest
                        ? KeyRange.splitEvenly(InitialPartitions.fewest(billing))
                        : InitialPartitions.ranges(billing, shards);
        for (KeyRange range : ranges) {
            long group = first.nextGroup() + groups++;
            List<MemberDescriptor> members = new ArrayList<>();
            for (Member member :
                    placement.members(group, ProvisionedShare.of(billing.throughput(), range))) {
                members.add(Members.describe(member));
            }
            partitions.add(new PartitionDescriptor(group, range, group, members));
        }
        return partitions;
    }

    /** Returns the table with partitions for every index that has none. */
    TableDescriptor withIndexes(TableDescriptor table) {
        List<SecondaryIndex.Global> placed = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            placed.add(
                    index.placement().equals(SecondaryIndex.Placement.NONE)
                            ? index.withPlacement(place(table, index))
                            : index);
        }
        return table.withSchema(table.schema().withGlobalIndexes(placed));
    }

    private SecondaryIndex.Placement place(TableDescriptor table, SecondaryIndex.Global index) {
        TableSettings.Billing billing = table.settings().billing();
        return new SecondaryIndex.Placement(
                newTableId(),
                partitions(
                        new TableSettings.Billing(
                                billing.mode(), index.throughput(), billing.onDemandSinceMillis()),
                        savesPartitions));
    }

    static boolean hasUnplacedIndexes(TableDescriptor table) {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.placement().equals(SecondaryIndex.Placement.NONE)) {
                return true;
            }
        }
        return false;
    }
}
