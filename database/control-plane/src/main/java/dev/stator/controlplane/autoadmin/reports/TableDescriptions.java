package dev.stator.controlplane.autoadmin.reports;

import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.tables.Contents;
import dev.stator.protocol.tables.TableContents;
import dev.stator.replication.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/** Describes tables: their stored descriptors, with the latest counts of items and bytes. */
public final class TableDescriptions {
    private final KnownReports<GroupContents> reports;

    public TableDescriptions(KnownReports<GroupContents> reports) {
        this.reports = reports;
    }

    public AdminResponse of(TableDescriptor table) {
        TableDescriptor header = table.header();
        // A restored table is ACTIVE in its record, so that its partitions are split and moved.
        return new AdminResponse.Table(
                table.isRestoring() ? header.withStatus(TableStatus.CREATING) : header,
                contents(table));
    }

    private TableContents contents(TableDescriptor table) {
        SequencedMap<String, Contents> indexes = new LinkedHashMap<>();
        for (PartitionDescriptor partition : table.partitions()) {
            for (Map.Entry<String, Contents> local : localIndexes(partition).entrySet()) {
                indexes.merge(local.getKey(), local.getValue(), Contents::plus);
            }
        }
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            indexes.put(index.name(), sum(index.placement().partitions()));
        }
        return new TableContents(sum(table.partitions()), indexes);
    }

    /**
     * Gives a split's parent and child half of the parent's counts each, until both are counted.
     */
    public void halve(GroupId parent, GroupId child, long nowNanos) {
        reports.find(parent)
                .filter(_ -> reports.find(child).isEmpty())
                .ifPresent(total -> {
                    reports.put(half(total, parent, total.ballotRound(), 1), nowNanos);
                    reports.put(half(total, child, 0, 0), nowNanos);
                });
    }

    private static GroupContents half(GroupContents total, GroupId group, long round, int odd) {
        UnaryOperator<Contents> half =
                all -> new Contents((all.itemCount() + odd) / 2, (all.sizeBytes() + odd) / 2);
        SequencedMap<String, Contents> indexes = new LinkedHashMap<>(total.localIndexes());
        indexes.replaceAll((_, all) -> half.apply(all));
        return new GroupContents(group, round, half.apply(total.items()), indexes);
    }

    /** Returns the size of a partition's items; zero until they are counted. */
    public long sizeBytes(PartitionDescriptor partition) {
        return sum(List.of(partition)).sizeBytes();
    }

    public Contents sum(List<PartitionDescriptor> partitions) {
        Contents sum = Contents.NONE;
        for (PartitionDescriptor partition : partitions) {
            sum = sum.plus(find(partition).map(GroupContents::items).orElse(Contents.NONE));
        }
        return sum;
    }

    private SequencedMap<String, Contents> localIndexes(PartitionDescriptor partition) {
        return find(partition).map(GroupContents::localIndexes).orElse(new LinkedHashMap<>());
    }

    private Optional<GroupContents> find(PartitionDescriptor partition) {
        return reports.find(new GroupId(partition.groupId()));
    }
}
