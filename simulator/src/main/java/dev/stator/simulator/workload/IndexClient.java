package dev.stator.simulator.workload;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.Select;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ObservedItem;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.tables.CreateTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import dev.stator.simulator.check.IndexChecker;
import dev.stator.simulator.engine.RareEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A client that reads the local and global indexes of a table to which other clients write. It
 * repeatedly creates and drops one more global index. At the end it compares each index with the
 * table.
 *
 * <p>Each put moves an item in the index by value, and most updates move it in the index by count.
 * Both indexes are sparse.
 */
public final class IndexClient {
    static final String TABLE = "labels";

    private static final String BY_VALUE = "by-value";
    private static final String BY_COUNT = "by-count";

    private static final String LOCAL_BY_VALUE = "local-by-value";
    private static final String LOCAL_BY_COUNT = "local-by-count";

    /** This index is created and dropped while the table is in use. */
    public static final String BY_SORT_KEY = "by-sort-key";

    private static final long MILLIS = 1_000_000;
    private static final int PAUSE_MILLIS_MAX = 150;
    private static final int PAGE_ITEMS_MAX = 30;
    private static final int CHANGE_ONE_IN = 15;
    private static final int POLL_MILLIS_MAX = 30;
    private static final int ACTIVE_POLLS_MAX = 200;
    private static final long SETTLE_NANOS_MAX = 20_000 * MILLIS;

    private final Workload workload;
    private final SplittableRandom random;
    private final Connection connection;

    /** Uses another router for each request. */
    private final Connection anywhere;

    private boolean busy;
    private boolean done;

    /** Whether a request to drop the index may still be in flight, and so drop the next one. */
    private boolean mayDropLate;

    IndexClient(Workload workload) {
        this.workload = workload;
        this.random = workload.cluster().simulation().split();
        this.connection = new Connection(workload, random, 0, true);
        this.anywhere = Connection.balanced(workload, random);
    }

    static ApiRequest creation() {
        return new CreateTableRequest.Builder(TABLE)
                .attributeDefinitions(
                        List.of(
                                new AttributeDefinition(WorkloadItems.PARTITION_KEY, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.SORT_KEY, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.VALUE, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.COUNT, ScalarType.N)))
                .keySchema(
                        List.of(
                                new KeySchemaElement(WorkloadItems.PARTITION_KEY, KeyType.HASH),
                                new KeySchemaElement(WorkloadItems.SORT_KEY, KeyType.RANGE)))
                .localSecondaryIndexes(
                        List.of(
                                local(LOCAL_BY_VALUE, ProjectionType.ALL, WorkloadItems.VALUE),
                                local(
                                        LOCAL_BY_COUNT,
                                        ProjectionType.KEYS_ONLY,
                                        WorkloadItems.COUNT)))
                .globalSecondaryIndexes(
                        List.of(
                                index(BY_VALUE, ProjectionType.ALL, WorkloadItems.VALUE),
                                index(
                                        BY_COUNT,
                                        ProjectionType.KEYS_ONLY,
                                        WorkloadItems.COUNT,
                                        WorkloadItems.VALUE)))
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .build();
    }

    private static GlobalSecondaryIndex index(
            String name, ProjectionType projection, String... key) {
        return new GlobalSecondaryIndex(
                name,
                key(key),
                new IndexProjection(Optional.of(projection), Optional.empty()),
                ThroughputSettings.NONE);
    }

    private static LocalSecondaryIndex local(
            String name, ProjectionType projection, String sortKey) {
        return new LocalSecondaryIndex(
                name,
                key(WorkloadItems.PARTITION_KEY, sortKey),
                new IndexProjection(Optional.of(projection), Optional.empty()));
    }

    private static List<KeySchemaElement> key(String... attributes) {
        List<KeySchemaElement> schema = new ArrayList<>();
        for (String attribute : attributes) {
            schema.add(
                    new KeySchemaElement(
                            attribute, schema.isEmpty() ? KeyType.HASH : KeyType.RANGE));
        }
        return schema;
    }

    static List<SecondaryIndex> indexesOf(TableDescriptor table) {
        List<SecondaryIndex> indexes = new ArrayList<>(table.schema().localIndexes());
        indexes.addAll(table.schema().globalIndexes());
        return indexes;
    }

    boolean isBusy() {
        return busy;
    }

    /** Whether all indexes were walked at the end. */
    public boolean done() {
        return done;
    }

    void start() {
        busy = false;
        after(1 + random.nextInt(PAUSE_MILLIS_MAX), this::act);
    }

    private void after(long millis, Runnable next) {
        workload.cluster().simulation().after(millis * MILLIS, next);
    }

    private Optional<TableDescriptor> table() {
        return workload.cluster().findTable(TABLE);
    }

    private void act() {
        if (!workload.isRunning()) {
            return;
        }
        Optional<TableDescriptor> table = table();
        if (table.isEmpty()) {
            start(); // Some MemDS node does not know the table now.
            return;
        }
        busy = true;
        if (random.nextInt(CHANGE_ONE_IN) == 0) {
            changeIndexes(table.get());
        } else {
            List<SecondaryIndex> indexes = indexesOf(table.get());
            SecondaryIndex index = indexes.get(random.nextInt(indexes.size()));
            boolean local = index instanceof SecondaryIndex.Local;
            ScanOptions options =
                    new ScanOptions(
                            1 + random.nextInt(PAGE_ITEMS_MAX),
                            local && random.nextBoolean(),
                            local && random.nextBoolean());
            new FullScan(Optional.of(index), table.get(), options, _ -> start()).start();
        }
    }

    private void changeIndexes(TableDescriptor table) {
        boolean exists = table.schema().index(BY_SORT_KEY).isPresent();
        connection.send(
                "change indexes",
                change(TABLE, exists),
                result -> {
                    if (result instanceof Connection.Result.Served) {
                        happened(exists ? RareEvent.INDEX_DELETED : RareEvent.INDEX_CREATED);
                    } else if (result instanceof Connection.Result.Unknown) {
                        happened(RareEvent.INDEX_CHANGE_UNKNOWN);
                        mayDropLate |= exists;
                    }
                    if (exists || result instanceof Connection.Result.Refused) {
                        start();
                    } else {
                        awaitActive(ACTIVE_POLLS_MAX);
                    }
                });
    }

    /** Polls any router until the new index is ACTIVE, and then reads it through any router. */
    private void awaitActive(int pollsLeft) {
        if (pollsLeft == 0 || !workload.isRunning()) {
            start();
            return;
        }
        anywhere.send(
                "describe table",
                new DescribeTableRequest(TABLE),
                result -> {
                    if (result
                                    instanceof
                                    Connection.Result.Served(DescribeTableRequest.Response response)
                            && isActive(response)) {
                        useNewIndex();
                    } else {
                        after(
                                1 + random.nextInt(POLL_MILLIS_MAX),
                                () -> awaitActive(pollsLeft - 1));
                    }
                });
    }

    private static boolean isActive(DescribeTableRequest.Response response) {
        return response.table().globalSecondaryIndexes().stream()
                .anyMatch(index ->
                        index.indexName().equals(BY_SORT_KEY)
                                && index.indexStatus() == IndexStatus.ACTIVE);
    }

    /** Checks that every router serves an index that was reported as ACTIVE. */
    private void useNewIndex() {
        long nowNanos = workload.cluster().simulation().nowNanos();
        boolean known = !mayDropLate && workload.checkers().guarantees().tablesAreKnown(nowNanos);
        happened(RareEvent.INDEX_USED_AT_ONCE);
        RangeRead read = new RangeRead.Builder().limit(1).indexName(BY_SORT_KEY).build();
        anywhere.send(
                "index page",
                new ScanRequest(TABLE, OptionalInt.empty(), OptionalInt.empty(), read),
                result -> {
                    if (known && result instanceof Connection.Result.Refused(ApiError error)) {
                        workload.checkers()
                                .unexpectedAnswer("scan of an index that is ACTIVE", error);
                    }
                    start();
                });
    }

    private void happened(RareEvent event) {
        workload.cluster().simulation().happened(event);
    }

    /** Returns the request that creates the index by sort key, or deletes it if it is there. */
    public static ApiRequest change(String table, boolean exists) {
        Optional<GlobalSecondaryIndex> create =
                exists
                        ? Optional.empty()
                        : Optional.of(
                                index(
                                        BY_SORT_KEY,
                                        ProjectionType.KEYS_ONLY,
                                        WorkloadItems.SORT_KEY,
                                        WorkloadItems.VALUE));
        Optional<String> delete = exists ? Optional.of(BY_SORT_KEY) : Optional.empty();
        List<AttributeDefinition> definitions =
                List.of(
                        new AttributeDefinition(WorkloadItems.SORT_KEY, ScalarType.S),
                        new AttributeDefinition(WorkloadItems.VALUE, ScalarType.S));
        return new UpdateTableRequest(
                table,
                exists ? Optional.empty() : Optional.of(definitions),
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.of(
                        List.of(new GlobalSecondaryIndexUpdate(create, Optional.empty(), delete))),
                TableOptions.NONE,
                List.of(),
                List.of(),
                Optional.empty());
    }

    // ---- At the end

    /** Scans every index until it agrees with the table, or the timeout passes. */
    void walkAll() {
        long untilNanos = workload.cluster().simulation().nowNanos() + SETTLE_NANOS_MAX;
        awaitSettled(untilNanos);
    }

    private void awaitSettled(long untilNanos) {
        Optional<TableDescriptor> table = table();
        boolean settled =
                table.isPresent()
                        && table.get().status() == TableStatus.ACTIVE
                        && table.get().schema().globalIndexes().stream()
                                .allMatch(index -> index.state().status() == IndexStatus.ACTIVE);
        if (settled) {
            walk(table.get(), 0, untilNanos);
        } else if (workload.cluster().simulation().nowNanos() > untilNanos) {
            workload.checkers().indexes().atRest("the index being changed", false);
            done = true;
        } else {
            after(100, () -> awaitSettled(untilNanos));
        }
    }

    private void walk(TableDescriptor table, int number, long untilNanos) {
        if (number == indexesOf(table).size()) {
            done = true;
            return;
        }
        SecondaryIndex index = indexesOf(table).get(number);
        IndexEntries entries = new IndexEntries(table.key(), index);
        Consumer<Optional<List<Item>>> compare =
                items ->
                        new FullScan(
                                        Optional.of(index),
                                        table,
                                        new ScanOptions(
                                                PAGE_ITEMS_MAX,
                                                index instanceof SecondaryIndex.Local,
                                                false),
                                        found -> {
                                            boolean agrees =
                                                    items.isPresent()
                                                            && found.isPresent()
                                                            && IndexChecker.agree(
                                                                    entries,
                                                                    items.get(),
                                                                    found.get());
                                            compared(table, number, untilNanos, agrees);
                                        })
                                .start();
        new FullScan(Optional.empty(), table, new ScanOptions(PAGE_ITEMS_MAX, true, false), compare)
                .start();
    }

    private void compared(TableDescriptor table, int number, long untilNanos, boolean agrees) {
        if (!agrees && workload.cluster().simulation().nowNanos() < untilNanos) {
            after(100, () -> walk(table, number, untilNanos));
            return;
        }
        String name = indexesOf(table).get(number).name();
        workload.checkers().indexes().atRest(name, agrees);
        walk(table, number + 1, untilNanos);
    }

    // ---- Reading

    /**
     * How pages are read.
     *
     * @param fetch whether whole items are asked for, whatever the index projects
     */
    private record ScanOptions(int limit, boolean consistent, boolean fetch) {}

    /** Reads all pages of an index, or of the table. */
    private final class FullScan {
        private final Optional<SecondaryIndex> index;
        private final TableDescriptor table;
        private final ScanOptions options;
        private final Consumer<Optional<List<Item>>> then;
        private final List<Item> items = new ArrayList<>();

        /**
         * @param then given all items, or nothing where a page could not be read
         */
        FullScan(
                Optional<SecondaryIndex> index,
                TableDescriptor table,
                ScanOptions options,
                Consumer<Optional<List<Item>>> then) {
            this.index = index;
            this.table = table;
            this.options = options;
            this.then = then;
        }

        void start() {
            page(Optional.empty());
        }

        private void page(Optional<Item> startKey) {
            boolean asked = options.consistent() && workload.consistencyAsked();
            RangeRead.Builder read =
                    new RangeRead.Builder().limit(options.limit()).consistentRead(asked);
            if (options.fetch()) {
                read.select(Select.ALL_ATTRIBUTES);
            }
            long calledNanos = workload.cluster().simulation().nowNanos();
            index.ifPresent(present -> read.indexName(present.name()));
            startKey.ifPresent(read::exclusiveStartKey);
            connection.send(
                    "index page",
                    new ScanRequest(TABLE, OptionalInt.empty(), OptionalInt.empty(), read.build()),
                    result -> {
                        if (result instanceof Connection.Result.Served(ScanResponse response)) {
                            take(response, calledNanos);
                        } else {
                            then.accept(Optional.empty());
                        }
                    });
        }

        private void take(ScanResponse response, long calledNanos) {
            List<Item> page = response.items().orElse(List.of());
            items.addAll(page);
            if (index.isPresent()) {
                IndexEntries entries = new IndexEntries(table.key(), index.get());
                boolean whole = options.fetch() || entries.projectsAll();
                if (!options.fetch()) {
                    workload.checkers().indexes().seen(index.get().name(), entries, page);
                }
                if (whole && index.get() instanceof SecondaryIndex.Local) {
                    sawItems(page, calledNanos);
                }
            }
            if (response.lastEvaluatedKey().isPresent()) {
                page(response.lastEvaluatedKey());
            } else {
                then.accept(Optional.of(items));
            }
        }

        /** Checks complete items from a local index as if they were read from the table. */
        private void sawItems(List<Item> page, long calledNanos) {
            for (Item item : page) {
                ItemKey key = WorkloadItems.key(TABLE, item);
                workload.checkers().origin().seen(key, item);
                if (options.consistent()) {
                    workload.sawConsistently(key, ObservedItem.of(Optional.of(item)), calledNanos);
                }
            }
        }
    }
}
