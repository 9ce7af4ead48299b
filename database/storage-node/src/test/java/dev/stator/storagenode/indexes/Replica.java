package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.indexes.IndexedTable.Envelope;
import dev.stator.storagenode.indexes.IndexedTable.Group;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.ItemCache;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PlainPartitionHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A replica of a group of an {@link IndexedTable}, which leads or believes to. */
final class Replica implements PlainPartitionHost, FeedHost {
    private final IndexedTable all;
    private final Group group;
    final Partition partition;
    final FeedSender feedSender;
    final NavigableMap<byte[], byte[]> store = new TreeMap<>(Arrays::compareUnsigned);
    private final ArrayDeque<Runnable> reads = new ArrayDeque<>();
    final ArrayDeque<Runnable> scans = new ArrayDeque<>();
    private long takenLsn;

    /** What the most recently reported index has not applied. */
    long lacksBytes;

    MemoryState memory = MemoryState.FREE;

    private final List<StoreBatch> unstored = new ArrayList<>();

    /** What is not above was cut off the log, and is in rows or files. */
    private long rememberedAfterLsn;

    /** What is not above is not in this replica's files. */
    private long filedAfterLsn;

    Replica(IndexedTable all, Group group) {
        this.all = all;
        this.group = group;
        this.partition = new Partition(group.descriptor, this, new ItemCache(0));
        this.feedSender = new FeedSender(this);
    }

    void takeNext() {
        StoreBatch batch = partition.apply(group.log.get((int) takenLsn));
        takenLsn = batch.appliedLsn();
        unstored.add(batch);
    }

    void store() {
        if (unstored.isEmpty()) {
            return;
        }
        unstored.forEach(this::write);
        unstored.clear();
        partition.applied(takenLsn);
        completeLeadershipScan();
    }

    private void write(StoreBatch batch) {
        for (RangeDelete delete : batch.rangeDeletes()) {
            store.subMap(delete.range().from(), delete.range().to()).clear();
        }
        for (StoreWrite write : batch.writes()) {
            switch (write) {
                case StoreWrite.Put(byte[] key, StoreValue value) ->
                        store.put(key, value.toArray());
                case StoreWrite.Delete(byte[] key) -> store.remove(key);
            }
        }
    }

    /** The log is cut below what the store has. */
    void cutLog() {
        rememberedAfterLsn = appliedLsn();
    }

    /** As where this replica has come by a snapshot. */
    void loseFiles() {
        cutLog();
        filedAfterLsn = rememberedAfterLsn;
    }

    long takenLsn() {
        return takenLsn;
    }

    /** Comes to know that it leads no more. */
    void stopLeading() {
        partition.stopLeading();
        feedSender.reset();
    }

    void completeReads() {
        while (!reads.isEmpty()) {
            reads.remove().run();
        }
    }

    /** A new leader reads its rows at once. */
    private void completeLeadershipScan() {
        if (!group.equals(all.table) || partition.tableMetadata().isEmpty()) {
            completeScans();
        }
    }

    void completeScans() {
        while (!scans.isEmpty()) {
            scans.remove().run();
        }
    }

    @Override
    public OptionalLong propose(byte[] command) {
        return group.propose(this, command);
    }

    @Override
    public boolean holdsLease() {
        return equals(group.leader()) && !all.leasesLapse;
    }

    @Override
    public boolean servesEventualReads() {
        return true;
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.empty();
    }

    @Override
    public void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged) {
        reads.add(() -> then.accept(store.get(key)));
    }

    @Override
    public void scan(
            byte[] from, byte @Nullable [] to, boolean forward, Collector collector, ScanEnd end) {
        if (to == null) {
            throw new AssertionError("a scan without an end");
        }
        scan(new StoreRange(from, to), collector, end);
    }

    @Override
    public void scan(StoreRange range, Collector collector, ScanEnd end) {
        scans.add(() -> {
            for (var row : store.subMap(range.from(), range.to()).entrySet()) {
                if (!collector.collect(row.getKey(), row.getValue())) {
                    break;
                }
            }
            end.done();
        });
    }

    @Override
    public long collectionBytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public ExpiryClock expiryClock() {
        return ExpiryClock.atMillis(wallClockMillis());
    }

    @Override
    public long wallClockMillis() {
        return TimeUnit.NANOSECONDS.toMillis(all.nowNanos);
    }

    @Override
    public void answer(Caller caller, PartitionResponse response) {
        if (caller instanceof InternalCaller own) {
            own.answered(response);
        }
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        throw new AssertionError(detail);
    }

    @Override
    public void evaluationFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    @Override
    public ReplicaDescriptor partition() {
        return group.descriptor;
    }

    @Override
    public Optional<TableMetadata> metadata() {
        return partition.tableMetadata();
    }

    @Override
    public long appliedLsn() {
        return partition.appliedLsn();
    }

    @Override
    public long committedLsn() {
        return partition.committedLsn();
    }

    @Override
    public boolean isInMemoryAfter(long lsn) {
        return lsn >= rememberedAfterLsn;
    }

    @Override
    public LogEntry committedEntry(long lsn) {
        assertThat(lsn).as("of a committed entry").isLessThanOrEqualTo(takenLsn);
        return group.log.get((int) lsn - 1);
    }

    @Override
    public void readBacklog(
            TableId index, long afterLsn, long toLsn, Consumer<List<LogEntry>> then) {
        scans.add(() ->
                then.accept(afterLsn < filedAfterLsn ? List.of() : group.entries(afterLsn, toLsn)));
    }

    @Override
    public List<NodeId> otherMembers() {
        return all.otherMembers;
    }

    @Override
    public boolean serves() {
        return partition.serves();
    }

    @Override
    public MemoryState memory() {
        return memory;
    }

    @Override
    public void keepRecordsInLog() {
        if (all.recordsInLog) {
            partition.metadata().changeRecords(new Command.RecordsInLog());
        }
    }

    @Override
    public void repairChanged(TableId index, boolean repairs) {
        all.repairsBegun += repairs ? 1 : 0;
    }

    @Override
    public void expediteStore() {}

    @Override
    public void progressed(TableId of, long recordedBytes, long takenBytes) {
        lacksBytes = recordedBytes - takenBytes;
    }

    @Override
    public ChangeRecords records() {
        return partition.committed().records();
    }

    @Override
    public void truncateRecords(long upToLsn, long upToBytes) {
        partition.metadata().changeRecords(new Command.RecordsTruncated(upToLsn, upToBytes));
    }

    @Override
    public void send(NodeId to, IndexMessage message) {
        all.asked.add(to);
        all.wire.add(new Envelope(message, this, null));
    }

    @Override
    public long newCallId() {
        return ++all.lastCall;
    }

    @Override
    public long nowNanos() {
        return all.nowNanos;
    }
}
