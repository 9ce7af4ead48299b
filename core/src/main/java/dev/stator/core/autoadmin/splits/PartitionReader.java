package dev.stator.core.autoadmin.splits;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.PartitionReport;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;

/** Lists the ranges, sizes, heat and splits of partitions for operators. */
final class PartitionReader {
    static final int PAGE_PARTITIONS = 1_000;

    private final AdminContext context;
    private final SplitCoordinator splits;
    private final List<PartitionReport> page = new ArrayList<>();

    /** The group after which the page begins; zero once the listing has passed it. */
    private long after;

    PartitionReader(AdminContext context, SplitCoordinator splits) {
        this.context = context;
        this.splits = splits;
    }

    AdminResponse list(long afterGroup) {
        after = afterGroup;
        for (TableRecord record : context.tables().all()) {
            add(record, "", record.table().partitions());
            for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
                add(record, index.name(), index.placement().partitions());
            }
        }
        if (after != 0) {
            return new AdminResponse.Failed(
                    new ApiError.Validation(
                            "StartAfter names no group of a table: list the partitions anew"));
        }
        boolean more = page.size() > PAGE_PARTITIONS;
        return new AdminResponse.Partitions(more ? page.subList(0, PAGE_PARTITIONS) : page, more);
    }

    private void add(TableRecord record, String index, List<PartitionDescriptor> partitions) {
        for (PartitionDescriptor partition : partitions) {
            if (after != 0) {
                after = partition.groupId() == after ? 0 : after;
            } else if (page.size() <= PAGE_PARTITIONS) {
                page.add(report(record, index, partition));
            }
        }
    }

    private PartitionReport report(
            TableRecord record, String index, PartitionDescriptor partition) {
        GroupId group = new GroupId(partition.groupId());
        String obstacle = splits.obstacle(group);
        return new PartitionReport(
                new PartitionReport.Owner(record.table().accountId(), record.table().name(), index),
                partition.range(),
                context.routes().find(group).map(route -> context.name(route.leader())).orElse(""),
                context.descriptions().sum(List.of(partition)),
                splits.findings().of(group),
                record.splits().stream()
                        .filter(split -> split.parent().equals(group))
                        .findAny()
                        .map(split -> "under way, for " + split.reason())
                        .orElse(obstacle.isEmpty() ? "" : "put off: " + obstacle));
    }
}
