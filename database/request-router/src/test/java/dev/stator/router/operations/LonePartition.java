package dev.stator.router.operations;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.ItemCache;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import dev.stator.storagenode.partition.PlainPartitionHost;
import dev.stator.storagenode.partition.StreamPageBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A partition without other replicas, whose log commits at once and whose store is a map. */
final class LonePartition implements PlainPartitionHost {
    private static final NodeId SELF = new NodeId(0, 1);
    private static final Ballot BALLOT = new Ballot(1, SELF);

    final KeyRange range;
    private final Partition partition;
    private final NavigableMap<byte[], byte[]> store = new TreeMap<>(Arrays::compareUnsigned);
    private final Deque<Runnable> taskQueue = new ArrayDeque<>();
    private final List<LogEntry> log = new ArrayList<>();
    long nowMillis = FakeCluster.NOW_MILLIS;
    private long lastLsn;
    private long trimmedLsn;

    /** Up to here the change log alone has the entries. */
    private long forgottenLsn;

    private @Nullable PartitionResponse response;

    private record OnlyCaller() implements Caller {}

    LonePartition(TableDescriptor table, KeyRange range) {
        this.range = range;
        partition =
                new Partition(
                        new ReplicaDescriptor(
                                new GroupId(3),
                                table.id().value(),
                                range,
                                List.of(),
                                table.schema().local()),
                        this,
                        new ItemCache(0));
        LogEntry start = new LogEntry(++lastLsn, BALLOT, LogEntry.Kind.BALLOT_START, new byte[0]);
        partition.startLeading(start.lsn());
        apply(start);
    }

    PartitionResponse call(PartitionRequest<?> request) {
        response = null;
        partition.handle(new OnlyCaller(), request);
        runAll();
        if (response == null) {
            throw new AssertionError("no answer to " + request);
        }
        return response;
    }

    /** Tells the partition of its table; returns the bounds of the stream, if there is one. */
    Optional<StreamBounds> define(long version, TableDefinition definition) {
        partition.metadata().defineTable(version, definition, () -> {});
        runAll();
        return lastShard();
    }

    /** Ends a shard, if it is the last one. */
    void endStreamShard(StreamBounds shard) {
        partition.metadata().endStreamShard(shard, lastLsn + 1, () -> {});
        runAll();
    }

    /** The last shard of the table's stream, if it has one. */
    Optional<StreamBounds> lastShard() {
        return partition.tableMetadata().flatMap(TableMetadata::stream);
    }

    private void runAll() {
        while (!taskQueue.isEmpty()) {
            taskQueue.removeFirst().run();
        }
    }

    long lastLsn() {
        return lastLsn;
    }

    /** Loses the log. */
    void trim() {
        trimmedLsn = lastLsn;
        forgottenLsn = lastLsn;
    }

    /** Keeps the log on disk only. */
    void forget() {
        forgottenLsn = lastLsn;
    }

    private void apply(LogEntry entry) {
        log.add(entry);
        StoreBatch batch = partition.apply(entry);
        for (StoreWrite write : batch.writes()) {
            switch (write) {
                case StoreWrite.Put(byte[] key, StoreValue value) ->
                        store.put(key, value.toArray());
                case StoreWrite.Delete(byte[] key) -> store.remove(key);
            }
        }
        partition.applied(entry.lsn());
    }

    @Override
    public OptionalLong propose(byte[] command) {
        LogEntry entry = new LogEntry(++lastLsn, BALLOT, LogEntry.Kind.COMMAND, command);
        taskQueue.add(() -> apply(entry));
        return OptionalLong.of(entry.lsn());
    }

    @Override
    public long baseLsn() {
        return forgottenLsn;
    }

    @Override
    public LogEntry logEntry(long lsn) {
        return log.get((int) lsn - 1);
    }

    @Override
    public void readChangeLog(
            long afterLsn, long toLsn, StreamPageBuilder page, LongConsumer then) {
        boolean more = true;
        for (long lsn = Math.max(afterLsn, trimmedLsn) + 1; more && lsn <= toLsn; lsn++) {
            more = page.offer(logEntry(lsn));
        }
        then.accept(trimmedLsn);
    }

    @Override
    public boolean holdsLease() {
        return true;
    }

    @Override
    public boolean servesEventualReads() {
        return true;
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.of(SELF);
    }

    @Override
    public void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged) {
        taskQueue.add(() -> then.accept(store.get(key)));
    }

    @Override
    public void scan(
            byte[] from, byte @Nullable [] to, boolean forward, Collector collector, ScanEnd end) {
        NavigableMap<byte[], byte[]> part =
                to == null ? store.tailMap(from, true) : store.subMap(from, true, to, false);
        taskQueue.add(() -> {
            for (Map.Entry<byte[], byte[]> entry :
                    (forward ? part : part.descendingMap()).entrySet()) {
                if (!collector.collect(entry.getKey(), entry.getValue())) {
                    break;
                }
            }
            end.done();
        });
    }

    @Override
    public long collectionBytesMax() {
        return FakeCluster.COLLECTION_BYTES_MAX;
    }

    @Override
    public ExpiryClock expiryClock() {
        return ExpiryClock.atMillis(wallClockMillis());
    }

    @Override
    public long wallClockMillis() {
        return nowMillis;
    }

    @Override
    public void answer(Caller caller, PartitionResponse answer) {
        response = answer;
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        throw new AssertionError(detail);
    }

    @Override
    public void evaluationFailed(Throwable cause) {
        throw new AssertionError(cause);
    }
}
