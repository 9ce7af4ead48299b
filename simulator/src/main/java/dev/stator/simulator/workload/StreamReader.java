package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads the streams of all tables from their beginnings, while clients write or afterwards. It
 * reads a page of each shard in turn, and each shard after its parent.
 */
public final class StreamReader {
    private static final int PAGE_RECORDS = 90;

    /**
     * This many empty pages in a row count as the end of an open shard. A page can also be empty if
     * a member lags, or if a former member's changes end before the first write.
     */
    private static final int EMPTY_PAGES = 10;

    /** The pause after a page without records. */
    private static final long PAUSE_NANOS = 20_000_000;

    private final Workload workload;
    private final Connection connection;
    private final Deque<SimulatedTable> tables = new ArrayDeque<>();
    private final Deque<ShardCursor> shards = new ArrayDeque<>();

    /** The open shards that seem to be read to their ends. */
    private final List<ShardCursor> exhausted = new ArrayList<>();

    private final Set<String> streamed = new HashSet<>();

    /** Whether clients write no more. */
    private boolean finishing;

    /**
     * Whether empty pages get no pause. A shard that rolls over, as after a jump of a clock, needs
     * one, since it waits for auto-admin to record its end.
     */
    private boolean skipsPauses;

    private boolean done;

    /** A shard that is read. */
    private static final class ShardCursor {
        private final SimulatedTable table;
        private final String arn;
        private final String id;

        /** With the sequence number, this gives the position at which a new iterator starts. */
        private ShardIteratorType iteratorType;

        private Optional<String> sequenceNumber;
        private String iterator = "";
        private int emptyPages;

        ShardCursor(
                SimulatedTable table,
                String arn,
                String id,
                ShardIteratorType iteratorType,
                Optional<String> sequenceNumber) {
            this.table = table;
            this.arn = arn;
            this.id = id;
            this.iteratorType = iteratorType;
            this.sequenceNumber = sequenceNumber;
        }
    }

    StreamReader(Workload workload) {
        this.workload = workload;
        this.connection =
                new Connection(workload, workload.cluster().simulation().split(), 0, true);
        tables.addAll(workload.allTables());
    }

    /** Whether all streams were read to their ends. */
    public boolean done() {
        return done;
    }

    /** Pauses only if records are missing. Clients must have stopped writing. */
    void skipPauses() {
        skipsPauses = true;
        finishing = true;
    }

    /** Disables all streams, so that each shard ends. Clients must have stopped writing. */
    public void finish() {
        finishing = true;
        disable(TableClient.TABLE);
        workload.allTables().forEach(table -> disable(table.name()));
    }

    /**
     * Retries while the table is in use. Any other refusal means that there is no stream to
     * disable.
     */
    private void disable(String table) {
        ask(
                TableCreation.withoutStream(table),
                UpdateTableResponse.class,
                _ -> {},
                error -> {
                    if (error instanceof ApiError.ResourceInUse) {
                        disable(table);
                    }
                });
    }

    void start() {
        SimulatedTable table = tables.poll();
        if (table == null) {
            readNext();
            return;
        }
        ask(
                new DescribeTableRequest(table.name()),
                DescribeTableRequest.Response.class,
                found ->
                        found.table()
                                .latestStreamArn()
                                .ifPresentOrElse(arn -> begin(table, arn), this::start));
    }

    /** Retries until the request is served. */
    private <R extends ApiResponse> void ask(ApiRequest request, Class<R> type, Consumer<R> then) {
        ask(
                request,
                type,
                then,
                error -> {
                    workload.checkers().unexpectedAnswer("read stream", error);
                    ask(request, type, then);
                });
    }

    private <R extends ApiResponse> void ask(
            ApiRequest request, Class<R> type, Consumer<R> then, Consumer<ApiError> refused) {
        connection.send(
                "read stream",
                request,
                result -> {
                    if (result instanceof Connection.Result.Served(ApiResponse response)
                            && type.isInstance(response)) {
                        then.accept(type.cast(response));
                    } else if (result instanceof Connection.Result.Refused(ApiError error)) {
                        refused.accept(error);
                    } else {
                        ask(request, type, then, refused);
                    }
                });
    }

    /** Begins with the shards that have no parent. */
    private void begin(SimulatedTable table, String arn) {
        streamed.add(table.name());
        ask(
                new DescribeStreamRequest(
                        arn, DescribeStreamRequest.MAX_LIMIT, Optional.empty(), Optional.empty()),
                DescribeStreamResponse.class,
                found -> {
                    for (StreamDescription.Shard shard : found.streamDescription().shards()) {
                        if (shard.parentShardId().isEmpty()) {
                            shards.add(first(table, arn, shard));
                        }
                    }
                    start();
                });
    }

    /**
     * While nodes fail, only a reader that starts at a sequence number is sure to get every record.
     */
    private ShardCursor first(SimulatedTable table, String arn, StreamDescription.Shard shard) {
        return finishing
                ? new ShardCursor(
                        table,
                        arn,
                        shard.shardId(),
                        ShardIteratorType.TRIM_HORIZON,
                        Optional.empty())
                : new ShardCursor(
                        table,
                        arn,
                        shard.shardId(),
                        ShardIteratorType.AT_SEQUENCE_NUMBER,
                        Optional.of(shard.startingSequenceNumber()));
    }

    private void readNext() {
        ShardCursor shard = shards.poll();
        if (shard != null) {
            if (shard.iterator.isEmpty()) {
                getIterator(shard);
            } else {
                readPage(shard);
            }
        } else if (skipsPauses && !storeKeys().allMatch(workload.checkers().streams()::isRead)) {
            skipsPauses = false;
            exhausted.forEach(each -> each.emptyPages = 0);
            shards.addAll(exhausted);
            readNext();
        } else if (!done) {
            done = true;
            storeKeys().forEach(workload.checkers().streams()::atEnd);
        }
    }

    private Stream<byte[]> storeKeys() {
        SequencedSet<ItemKey> items = new TreeSet<>(workload.keys().allUsed());
        items.addAll(workload.flooded());
        items.addAll(workload.transacted());
        workload.expiring().ifPresent(table -> items.addAll(table.used()));
        return items.stream()
                .filter(key -> streamed.contains(key.table()))
                .map(key -> workload.tableOf(key).storeKey(key));
    }

    private void getIterator(ShardCursor shard) {
        ask(
                new GetShardIteratorRequest(
                        shard.arn,
                        shard.id,
                        shard.iteratorType,
                        shard.sequenceNumber,
                        OptionalLong.empty()),
                GetShardIteratorResponse.class,
                found -> {
                    shard.iterator = found.shardIterator();
                    readPage(shard);
                });
    }

    private void readPage(ShardCursor shard) {
        ask(
                new GetRecordsRequest(shard.iterator, PAGE_RECORDS),
                GetRecordsResponse.class,
                page -> {
                    take(shard, page.records());
                    if (page.nextShardIterator().isEmpty()) {
                        followChildren(shard);
                    } else {
                        shard.iterator = page.nextShardIterator().get();
                        continueAfter(shard, !page.records().isEmpty());
                    }
                },
                error -> {
                    // A clock jump can expire an iterator.
                    if (!(error instanceof ApiError.ExpiredIterator)) {
                        workload.checkers().unexpectedAnswer("read stream", error);
                    }
                    shard.iterator = "";
                    continueAfter(shard, false);
                });
    }

    private void continueAfter(ShardCursor shard, boolean hasFound) {
        if (shard.emptyPages < EMPTY_PAGES) {
            shards.add(shard);
        } else {
            exhausted.add(shard);
        }
        if (skipsPauses || hasFound) {
            readNext();
        } else {
            workload.cluster().simulation().after(PAUSE_NANOS, this::readNext);
        }
    }

    private void followChildren(ShardCursor parent) {
        Simulation simulation = workload.cluster().simulation();
        boolean isCurrent = workload.checkers().guarantees().readsAreCurrent(simulation.nowNanos());
        ask(
                new DescribeStreamRequest(
                        parent.arn,
                        DescribeStreamRequest.MAX_LIMIT,
                        Optional.empty(),
                        Optional.of(parent.id)),
                DescribeStreamResponse.class,
                found -> {
                    List<StreamDescription.Shard> children = found.streamDescription().shards();
                    if (children.isEmpty() && !finishing) {
                        if (!isCurrent) { // A former leader of the control plane may have answered.
                            simulation.after(PAUSE_NANOS, () -> followChildren(parent));
                            return;
                        }
                        workload.checkers().streams().childless(parent.id);
                    }
                    for (StreamDescription.Shard child : children) {
                        simulation.happened(RareEvent.SHARD_FOLLOWED);
                        shards.add(
                                new ShardCursor(
                                        parent.table,
                                        parent.arn,
                                        child.shardId(),
                                        ShardIteratorType.TRIM_HORIZON,
                                        Optional.empty()));
                    }
                    readNext();
                });
    }

    private void take(ShardCursor shard, List<StreamRecord> records) {
        for (StreamRecord record : records) {
            StreamRecord.Images images = record.change().images();
            Item keys = images.keys();
            workload.checkers()
                    .streams()
                    .checkRecord(
                            shard.table.storeKey(WorkloadItems.key(shard.table.name(), keys)),
                            images.oldImage(),
                            images.newImage());
            Optional<Item> removed = images.oldImage().filter(_ -> images.newImage().isEmpty());
            workload.checkers()
                    .expiries()
                    .checkRecord(shard.table.name(), removed, record.byService());
        }
        if (records.isEmpty()) {
            shard.emptyPages += finishing ? 1 : 0;
        } else {
            shard.emptyPages = 0;
            shard.iteratorType = ShardIteratorType.AFTER_SEQUENCE_NUMBER;
            shard.sequenceNumber = Optional.of(records.getLast().change().sequenceNumber());
        }
    }
}
