package dev.stator.controlplane.autoadmin.splits;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex.Group;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest.ListPartitionsOf;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.partitions.HeatMap;
import dev.stator.protocol.partitions.PartitionReport;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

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

    AdminResponse list(ListPartitionsOf request) {
        after = request.after();
        TableId first =
                context.replicas()
                        .find(new GroupId(after))
                        .map(Group::table)
                        .orElse(TablePage.START);
        Iterator<TableRecord> rest =
                after != 0 && first.equals(TablePage.START)
                        ? Collections.emptyIterator()
                        : selected(request.accountId(), request.tableName(), first).iterator();
        while (rest.hasNext() && page.size() <= PAGE_PARTITIONS) {
            TableRecord record = rest.next();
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

    /** Returns the tables from this one on, by identifier. An empty text selects all. */
    private Stream<TableRecord> selected(String account, String name, TableId first) {
        TableRecords tables = context.tables();
        Stream<TableRecord> found;
        if (account.isEmpty() && name.isEmpty()) {
            found =
                    Stream.iterate(
                                    tables.find(first).or(() -> tables.after(first)),
                                    Optional::isPresent,
                                    last -> tables.after(last.orElseThrow().id()))
                            .map(Optional::orElseThrow);
        } else {
            found =
                    (name.isEmpty() ? tables.tablesOf(account) : tables.named(name))
                            .stream()
                                    .filter(record -> record.id().compareTo(first) >= 0)
                                    .sorted(Comparator.comparing(TableRecord::id));
        }
        return found.filter(record -> isAskedFor(record, account, name));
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
     * A partition that may get a row of the heat map.
     *
     * @param position its position in the order of tables and key ranges
     */
    private record Candidate(
            TableRecord record,
            String index,
            PartitionDescriptor partition,
            int position,
            long peak) {}

    /** Returns a heat map of the partitions with the highest peaks. */
    AdminResponse heatMap(GroupCall.DescribeHeat request, HeatHistory.HeatWindow window) {
        Map<TableId, TableRecord> tables = new TreeMap<>();
        Stream.concat(
                        selected(request.account(), request.table(), TablePage.START)
                                .limit(HEAT_ROWS),
                        hottestTables(request, window))
                .forEach(record -> tables.put(record.id(), record));
        List<Candidate> all = new ArrayList<>();
        for (TableRecord record : tables.values()) {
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
                        .sorted(Comparator.comparingInt(Candidate::position))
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
                        context.wallMillis() - ageMillis,
                        window.stepSeconds(),
                        count(request),
                        rows));
    }

    private int count(GroupCall.DescribeHeat request) {
        return request.account().isEmpty() && request.table().isEmpty()
                ? context.tables().partitionCount()
                        - count(context.tables().tablesOf(CanaryAccount.ID).stream())
                : count(selected(request.account(), request.table(), TablePage.START));
    }

    private static int count(Stream<TableRecord> tables) {
        return tables.mapToInt(record -> record.table().partitionCount()).sum();
    }

    private Stream<TableRecord> hottestTables(
            GroupCall.DescribeHeat request, HeatHistory.HeatWindow window) {
        return window.groups().stream()
                .map(group -> Map.entry(group, window.peak(group)))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .flatMap(peak ->
                        context
                                .tables()
                                .tableOf(peak.getKey())
                                .flatMap(context.tables()::find)
                                .stream())
                .filter(record -> isAskedFor(record, request.account(), request.table()))
                .limit(HEAT_ROWS);
    }

    private static boolean isAskedFor(TableRecord record, String account, String name) {
        return !CanaryAccount.owns(record.table())
                && (account.isEmpty() || account.equals(record.table().accountId()))
                && (name.isEmpty() || name.equals(record.table().name()));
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
