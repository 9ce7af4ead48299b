package dev.stator.server.accounts;

import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.BackupQuery;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.router.operations.mappings.MappingRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.server.endpoint.LocalRouter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/** What one account has in one region. The methods block, and throw the API's errors. */
record RegionalAccount(String id, Region region) {
    private static final int NAMES_PER_PAGE = 100;

    /** The item limit of BatchWriteItem. */
    private static final int BATCH_ITEMS = 25;

    /** Takes the pages of a scan. */
    interface PageConsumer {
        void accept(ScanResponse page) throws InterruptedException;
    }

    LocalRouter router() {
        return region.routers().local(id, region.loop());
    }

    List<String> tableNames() throws InterruptedException {
        List<String> names = new ArrayList<>();
        AdminResponse.TableNames page;
        do {
            Optional<String> after =
                    names.isEmpty() ? Optional.empty() : Optional.of(names.getLast());
            page =
                    router().administer(
                                    new AdminRequest.ListTables(id, after, NAMES_PER_PAGE),
                                    AdminResponse.TableNames.class);
            names.addAll(page.names());
        } while (page.more());
        return names;
    }

    TableDescriptor table(String name) throws InterruptedException {
        return router().administer(
                        new AdminRequest.DescribeTable(id, name), AdminResponse.Table.class)
                .table();
    }

    /** Returns the tables, except those that are being deleted. */
    List<TableDescriptor> tables() throws InterruptedException {
        List<TableDescriptor> tables = new ArrayList<>();
        for (String name : tableNames()) {
            try {
                tables.add(table(name));
            } catch (ApiException e) {
                if (!(e.error() instanceof ApiError.ResourceNotFound)) {
                    throw e;
                }
            }
        }
        tables.removeIf(table -> table.status() == TableStatus.DELETING);
        return tables;
    }

    List<StoredMapping> triggers() throws InterruptedException {
        List<StoredMapping> triggers = new ArrayList<>();
        Optional<String> marker = Optional.empty();
        do {
            var listing =
                    new MappingRequest.Listing(
                            Optional.empty(), Optional.empty(), marker, NAMES_PER_PAGE);
            var page = (MappingRequest.Listed) router().call(listing);
            page.mappings().forEach(described -> triggers.add(described.stored()));
            marker = page.nextMarker();
        } while (marker.isPresent());
        return triggers;
    }

    Optional<Backup> anyBackup() throws InterruptedException {
        var any =
                new BackupQuery(
                        Optional.empty(),
                        List.of(Backup.Type.values()),
                        0,
                        Long.MAX_VALUE,
                        Optional.empty(),
                        1);
        var list = new AdminRequest.ListBackups(id, any);
        return router().administer(list, AdminResponse.Backups.class).backups().stream()
                .findFirst();
    }

    boolean isEmpty() throws InterruptedException {
        return tableNames().isEmpty() && anyBackup().isEmpty() && triggers().isEmpty();
    }

    /** Reads a whole table, with strong consistency. */
    void scan(String table, RangeRead.Builder read, PageConsumer pages)
            throws InterruptedException {
        read.consistentRead(true);
        ScanResponse page;
        do {
            var scan =
                    new ScanRequest(table, OptionalInt.empty(), OptionalInt.empty(), read.build());
            page = (ScanResponse) router().call(scan);
            pages.accept(page);
            page.lastEvaluatedKey().ifPresent(read::exclusiveStartKey);
        } while (page.lastEvaluatedKey().isPresent());
    }

    /** Makes writes of distinct items, in batches. */
    void write(String table, List<WriteRequest> writes) throws InterruptedException {
        for (int from = 0; from < writes.size(); from += BATCH_ITEMS) {
            SequencedMap<String, List<WriteRequest>> left = new LinkedHashMap<>();
            left.put(table, writes.subList(from, Math.min(writes.size(), from + BATCH_ITEMS)));
            Wait wait = new Wait();
            for (left = unprocessedOf(left); !left.isEmpty(); left = unprocessedOf(left)) {
                wait.pause("writes to table " + table);
            }
        }
    }

    private SequencedMap<String, List<WriteRequest>> unprocessedOf(
            SequencedMap<String, List<WriteRequest>> batch) throws InterruptedException {
        var request =
                new BatchWriteItemRequest(
                        batch, ReturnConsumedCapacity.NONE, ReturnItemCollectionMetrics.NONE);
        return ((BatchWriteItemResponse) router().call(request)).unprocessedItems();
    }

    /** Deletes the items of a table one by one, and returns their number. */
    long empty(String name) throws InterruptedException {
        TableDescriptor table = table(name);
        var keys = new ReadProjection(Optional.empty(), Optional.of(table.key().names()));
        AtomicLong deleted = new AtomicLong();
        scan(
                name,
                new RangeRead.Builder().projection(keys),
                page -> {
                    write(
                            name,
                            page.items().orElseThrow().stream()
                                    .<WriteRequest>map(WriteRequest.Delete::new)
                                    .toList());
                    deleted.addAndGet(page.count());
                });
        return deleted.get();
    }
}
