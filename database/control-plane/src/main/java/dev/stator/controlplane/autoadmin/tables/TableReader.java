package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.controlplane.autoadmin.records.SystemPartition;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.reports.TableDescriptions;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.DescribePolicy;
import dev.stator.protocol.admin.AdminRequest.DescribeTable;
import dev.stator.protocol.admin.AdminRequest.ListTables;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Describes and lists tables. It reads from the system group, not from the records in memory: the
 * group reads under its lease, so the answer is never older than the request. Only the counts of
 * items use the partitions in memory.
 */
final class TableReader {
    private static final int PAGE_BYTES = 1 << 20;

    private final SystemPartition partition;
    private final ClusterRecords records;
    private final TableDescriptions descriptions;

    TableReader(SystemPartition partition, ClusterRecords records, TableDescriptions descriptions) {
        this.records = records;
        this.partition = partition;
        this.descriptions = descriptions;
    }

    void describe(DescribeTable request, Consumer<AdminResponse> reply) {
        read(
                request.accountId(),
                request.tableName(),
                item -> describe(SystemItems.decodeTable(item).table()),
                reply);
    }

    private AdminResponse describe(TableDescriptor stored) {
        if (!stored.partitions().isEmpty()) {
            return descriptions.of(stored);
        }
        if (!records.isLoaded()) {
            return NOTHING_DONE;
        }
        Map<TableId, List<PartitionDescriptor>> known =
                records.tables()
                        .find(stored.id())
                        .map(TableRecord::table)
                        .orElse(stored)
                        .partitionsByOwner();
        return descriptions.of(
                stored.withPartitions(owner -> known.getOrDefault(owner, List.of())));
    }

    /** Answers with the table's policy, or that it has none. */
    void describe(DescribePolicy request, Consumer<AdminResponse> reply) {
        read(
                request.accountId(),
                request.tableName(),
                item ->
                        SystemItems.decodeTable(item).table().isBeingFilled()
                                ? new AdminResponse.Failed(
                                        AdminErrors.notFound(request.tableName()))
                                : ResourcePolicy.described(SystemItems.policy(item)),
                reply);
    }

    /** Requests for items may wait for this answer, so it does not wait for a takeover. */
    void describe(AdminRequest.DescribeAccess request, Consumer<AdminResponse> reply) {
        read(
                request.accountId(),
                request.tableName(),
                item -> SystemItems.decodeTable(item).access(),
                answer ->
                        reply.accept(
                                answer instanceof AdminResponse.Failed
                                        ? AdminResponse.Access.MISSING
                                        : answer));
    }

    private void read(
            String accountId,
            String tableName,
            Function<Item, AdminResponse> answer,
            Consumer<AdminResponse> reply) {
        String sortKey = SystemItems.sortKey(accountId, tableName);
        PartitionRequest.Get get =
                new PartitionRequest.Get(SystemItems.tableKey(sortKey), true, Optional.empty());
        partition.call(
                get,
                response -> {
                    if (response instanceof PartitionResponse.Got(Optional<Item> item, int _)) {
                        reply.accept(
                                item.map(answer)
                                        .orElseGet(() ->
                                                new AdminResponse.Failed(
                                                        AdminErrors.notFound(tableName))));
                    } else {
                        reply.accept(NOTHING_DONE);
                    }
                });
    }

    private static final AdminResponse NOTHING_DONE = new AdminResponse.NotLeader(Optional.empty());

    void list(ListTables request, Consumer<AdminResponse> reply) {
        Optional<KeyRange> range = SystemItems.tablesOf(request.accountId(), request.startAfter());
        if (range.isEmpty()) {
            reply.accept(new AdminResponse.TableNames(List.of(), false));
        } else {
            list(range.get(), request.limit(), new ArrayList<>(), reply);
        }
    }

    /** Reads one name more than is wanted, to know whether there are more. */
    private void list(
            KeyRange range, int limit, List<String> names, Consumer<AdminResponse> reply) {
        PartitionRequest.Range page =
                new PartitionRequest.Range(
                        range,
                        true,
                        true,
                        Optional.empty(),
                        Optional.of(SystemItems.TABLE_NAMES),
                        new PartitionRequest.PageBounds(limit + 1 - names.size(), PAGE_BYTES),
                        false,
                        SystemItems.KEY_NAMES);
        partition.call(
                page,
                response -> {
                    if (!(response instanceof PartitionResponse.Page read)) {
                        reply.accept(NOTHING_DONE);
                        return;
                    }
                    for (Item item : read.items()) {
                        names.add(SystemItems.tableName(item));
                    }
                    Optional<Item> last = read.lastKey();
                    if (last.isPresent() && names.size() <= limit) {
                        PlacementKey key = SystemItems.tableKey(SystemItems.sortKey(last.get()));
                        list(new KeyRange(key.next(), range.to()), limit, names, reply);
                    } else {
                        boolean more = names.size() > limit;
                        reply.accept(
                                new AdminResponse.TableNames(
                                        List.copyOf(more ? names.subList(0, limit) : names), more));
                    }
                });
    }
}
