package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.vector.VectorCache;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A host that lets nothing happen by itself: what the partition asks for waits until the test
 * completes it, in whatever order. Its store is a sorted map.
 */
final class ScriptedHost implements PlainPartitionHost {
    /** Takes commands, gives LSNs. */
    Function<byte[], OptionalLong> log = command -> OptionalLong.empty();

    boolean serves;
    boolean servesEventually = true;
    Optional<NodeId> leader = Optional.empty();
    double load;
    long wallClockMillis = 1_000;
    long maxClosedMicros;
    @Nullable ClockJumps clockJumps;
    boolean callersHaveGivenUp;
    Predicate<TestCaller> hasGivenUp = _ -> false;
    boolean isDiskFull;
    boolean isCompletingRead;
    long collectionBytesMax = Long.MAX_VALUE;

    /** Whether a read sees the store as it is at the call, or else as it is at its completion. */
    boolean viewsAtCall;

    final NavigableMap<byte[], byte[]> store = new TreeMap<>(Arrays::compareUnsigned);
    byte[] state = {};
    long storedLsn;

    /** The scans, the gets or the completion of each search that is in flight. */
    final List<Runnable> searchSteps = new ArrayList<>();

    int rowsSearched;
    final ListedVectors vectors = new ListedVectors();
    final List<Read> reads = new ArrayList<>();
    final List<Scan> scans = new ArrayList<>();

    /** Where each scan began that there ever was. */
    final List<byte[]> scannedFrom = new ArrayList<>();

    final Map<TestCaller, PartitionResponse> answers = new LinkedHashMap<>();
    final List<String> corruptions = new ArrayList<>();
    int evaluationsFailed;
    int storeHastened;
    long forgottenLsn;
    LongFunction<LogEntry> entries =
            lsn -> {
                throw new IllegalStateException("no log");
            };

    /** Is called with each answer. */
    Consumer<TestCaller> answered = caller -> {};

    int featureLevel = FeatureLevel.HIGHEST;
    boolean wantsFlush;

    record TestCaller(int id, boolean isOfBatch) implements Caller {
        TestCaller(int id) {
            this(id, false);
        }
    }

    /** A read that waits, and what it saw if it has looked already. */
    record Read(
            byte[] key,
            Consumer<byte @Nullable []> then,
            Runnable damaged,
            boolean looked,
            Optional<byte[]> seen) {}

    /** A range that is being read, one value with each step. */
    final class Scan {
        private final NavigableMap<byte[], byte[]> range;
        private final Collector collector;
        private final ScanEnd end;
        private byte @Nullable [] last;

        Scan(NavigableMap<byte[], byte[]> range, Collector collector, ScanEnd end) {
            this.range = range;
            this.collector = collector;
            this.end = end;
        }

        /** Fetches one value; where there is no more, or no more is wanted, the scan ends. */
        void step() {
            Map.Entry<byte[], byte[]> next =
                    last == null ? range.firstEntry() : range.higherEntry(last);
            if (next != null && collector.collect(next.getKey(), next.getValue())) {
                last = next.getKey();
                return;
            }
            scans.remove(this);
            end.done();
        }

        /** Meets damage in place of the next value. */
        void fail() {
            scans.remove(this);
            end.damaged();
        }
    }

    @Override
    public OptionalLong propose(byte[] command) {
        return log.apply(command);
    }

    @Override
    public void flushLater() {
        wantsFlush = true;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    public boolean holdsLease() {
        return serves;
    }

    @Override
    public boolean servesEventualReads() {
        return servesEventually;
    }

    @Override
    public Optional<NodeId> leader() {
        return leader;
    }

    @Override
    public void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged) {
        reads.add(new Read(key, then, damaged, viewsAtCall, Optional.ofNullable(store.get(key))));
    }

    @Override
    public void scan(
            byte[] from, byte @Nullable [] to, boolean forward, Collector collector, ScanEnd end) {
        NavigableMap<byte[], byte[]> range =
                to == null ? store.tailMap(from, true) : store.subMap(from, true, to, false);
        scannedFrom.add(from);
        scans.add(new Scan(forward ? range : range.descendingMap(), collector, end));
    }

    @Override
    public void read(ChainedReads chained, Caller caller, Runnable then, Runnable damaged) {
        searchSteps.add(() -> {
            if (callersHaveGivenUp) {
                then.run();
                return;
            }
            for (var range = chained.nextScan(); range != null; range = chained.nextScan()) {
                for (var row : store.subMap(range.from(), range.to()).entrySet()) {
                    rowsSearched++;
                    if (!chained.scanned(row.getKey(), row.getValue())) {
                        break;
                    }
                }
            }
            searchSteps.add(() -> getAll(chained, then));
        });
    }

    private void getAll(ChainedReads chained, Runnable then) {
        for (byte[] key = chained.nextGet(); key != null; key = chained.nextGet()) {
            rowsSearched++;
            byte[] value = store.get(key);
            if (value != null) {
                chained.got(key, value);
            }
        }
        chained.finish();
        searchSteps.add(then);
    }

    @Override
    public VectorCache vectorCache() {
        return vectors;
    }

    @Override
    public void expediteStore(Urgency urgency) {
        storeHastened++;
    }

    @Override
    public long collectionBytesMax() {
        return collectionBytesMax;
    }

    @Override
    public long baseLsn() {
        return forgottenLsn;
    }

    @Override
    public LogEntry logEntry(long lsn) {
        assertThat(lsn).as("of an entry in memory").isGreaterThan(forgottenLsn);
        return entries.apply(lsn);
    }

    @Override
    public boolean hasTimedOut(Caller caller) {
        return callersHaveGivenUp || (caller instanceof TestCaller test && hasGivenUp.test(test));
    }

    @Override
    public PartitionResponse notProposed() {
        return isDiskFull ? DISK_FULL : NOT_PROPOSED;
    }

    @Override
    public double load() {
        return load;
    }

    @Override
    public @Nullable ClockJumps clockJumps() {
        return clockJumps;
    }

    @Override
    public long maxClosedMicros() {
        return maxClosedMicros;
    }

    @Override
    public ExpiryClock expiryClock() {
        return ExpiryClock.atMillis(wallClockMillis());
    }

    @Override
    public long wallClockMillis() {
        return wallClockMillis;
    }

    @Override
    public void answer(Caller caller, PartitionResponse response) {
        if (caller instanceof InternalCaller own) {
            own.answered(response);
            return;
        }
        TestCaller testCaller = (TestCaller) caller;
        assertThat(answers.putIfAbsent(testCaller, response))
                .as("a second answer to %s, which is %s", caller, response)
                .isNull();
        answered.accept(testCaller);
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        corruptions.add(detail);
    }

    @Override
    public void evaluationFailed(Throwable cause) {
        evaluationsFailed++;
    }

    /** Completes a read that waits. */
    void completeRead(int index) {
        Read read = reads.remove(index);
        isCompletingRead = true;
        read.then().accept(read.looked() ? read.seen().orElse(null) : store.get(read.key()));
        isCompletingRead = false;
    }

    void completeReads() {
        while (!reads.isEmpty()) {
            completeRead(0);
        }
    }

    void completeScans() {
        while (!scans.isEmpty()) {
            scans.getFirst().step();
        }
    }

    /** Takes a batch into the store. */
    void store(StoreBatch batch) {
        for (RangeDelete gone : batch.rangeDeletes()) {
            store.subMap(gone.range().from(), gone.range().to()).clear();
        }
        assertThat(batch.appliedLsn()).isEqualTo(storedLsn + 1);
        for (StoreWrite write : batch.writes()) {
            switch (write) {
                case StoreWrite.Put(byte[] key, StoreValue value) ->
                        store.put(key, value.toArray());
                case StoreWrite.Delete(byte[] key) -> store.remove(key);
            }
        }
        storedLsn = batch.appliedLsn();
        state = batch.state();
    }
}
