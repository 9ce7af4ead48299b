package dev.stator.core.autoadmin.splits;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.autoadmin.records.TableRecords;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.HeatMap;
import dev.stator.core.wire.MetadataMessage.TableSlice;
import dev.stator.core.wire.PartitionReport;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Lists the ranges, sizes, heat and splits of partitions for operators. */
final class PartitionReader {
    static final int PAGE_PARTITIONS = 1_000;
    static final int HEAT_ROWS = 48;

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
        TableRecords tables = context.tables();
        Optional<TableRecord> first =
                after == 0
                        ? tables.after(TableSlice.START)
                        : context.replicas()
                                .find(new GroupId(after))
                                .flatMap(group -> tables.find(group.table()))
                                .filter(record -> !CanaryAccount.owns(record.table()));
        for (Optional<TableRecord> next = first;
                next.isPresent() && page.size() <= PAGE_PARTITIONS;
                next = tables.after(next.get().id())) {
            TableRecord record = next.get();
            if (CanaryAccount.owns(record.table())) {
                continue;
            }
            add(record, "", record.table().partitions());
            for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
                add(record, index.name(), index.placement().partitions());
            }
        }
        if (after != 0) {
            return new AdminResponse.Failed(
                    new ApiError.Validation(
                            "StartAfter names no partition of a table: list the partitions again"));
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

    /**
     * A partition that may get a row.
     *
     * @param place in the order of tables and key ranges
     */
    private record Candidate(
            TableRecord record,
            String index,
            PartitionDescriptor partition,
            int place,
            long peak) {}

    /** Gives rows to the partitions whose peaks are the highest. */
    AdminResponse heatMap(GroupCall.DescribeHeat request, HeatHistory.Window window) {
        Set<TableId> hottest = hottestTables(request, window);
        List<Candidate> all = new ArrayList<>();
        int partitions = 0;
        for (TableRecord record : context.tables().all()) {
            if (!isAskedFor(record, request)) {
                continue;
            }
            partitions += record.table().partitionCount();
            if (all.size() >= HEAT_ROWS && !hottest.contains(record.id())) {
                continue;
            }
            BiConsumer<String, List<PartitionDescriptor>> add =
                    (index, owned) -> {
                        for (PartitionDescriptor each : owned) {
                            long peak = window.peak(new GroupId(each.groupId()));
                            if (peak > 0 || all.size() < HEAT_ROWS) {
                                all.add(new Candidate(record, index, each, all.size(), peak));
                            }
                        }
                    };
            add.accept("", record.table().partitions());
            for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
                add.accept(index.name(), index.placement().partitions());
            }
        }
        List<HeatMap.Row> rows =
                all.stream()
                        .sorted(Comparator.comparingLong(Candidate::peak).reversed())
                        .limit(HEAT_ROWS)
                        .sorted(Comparator.comparingInt(Candidate::place))
                        .map(each -> report(each.record, each.index, each.partition))
                        .map(each ->
                                new HeatMap.Row(
                                        each,
                                        window.reads(each.group()),
                                        window.writes(each.group())))
                        .toList();
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(context.nowNanos() - window.fromNanos());
        return new AdminResponse.Heat(
                new HeatMap(
                        context.wallMillis() - ageMillis, window.stepSeconds(), partitions, rows));
    }

    private Set<TableId> hottestTables(GroupCall.DescribeHeat request, HeatHistory.Window window) {
        return window.groups().stream()
                .map(group -> Map.entry(group, window.peak(group)))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .flatMap(peak ->
                        context
                                .tables()
                                .tableOf(peak.getKey())
                                .flatMap(context.tables()::find)
                                .stream())
                .filter(record -> isAskedFor(record, request))
                .limit(HEAT_ROWS)
                .map(TableRecord::id)
                .collect(Collectors.toSet());
    }

    private static boolean isAskedFor(TableRecord record, GroupCall.DescribeHeat request) {
        String account = record.table().accountId();
        return !CanaryAccount.owns(record.table())
                && (request.account().isEmpty() || request.account().equals(account))
                && (request.table().isEmpty() || request.table().equals(record.table().name()));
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
