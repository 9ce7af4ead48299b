package dev.stator.storagenode.shard;

import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import dev.stator.storagenode.shard.port.TimingPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Keeps what the shard asks for; nothing completes by itself. */
public final class ShardEffects implements PlainShardPort {
    /** What a snapshot says of its partition. */
    static final byte[] STATE = new PartitionState(new Ballot(3, new NodeId(0xB, 2)), 0).encode();

    /** A view whose reads end as the test says. */
    public static final class ScriptedView implements SnapshotView {
        final NavigableMap<byte[], byte[]> rows;
        public @Nullable Runnable then;
        public @Nullable Consumer<String> damaged;
        public boolean open = true;
        public int reads;

        ScriptedView(NavigableMap<byte[], byte[]> rows) {
            this.rows = rows;
        }

        @Override
        public StorePosition position(GroupId group) {
            return new StorePosition(1, STATE);
        }

        @Override
        public void scan(ShardPort.StoreScan scan, Runnable ended, Consumer<String> failed) {
            reads++;
            then = ended;
            damaged = failed;
            for (var row : rows.subMap(scan.range().from(), scan.range().to()).entrySet()) {
                if (!scan.collector().collect(row.getKey(), row.getValue())) {
                    break;
                }
            }
        }

        @Override
        public void close() {
            open = false;
        }
    }

    /** A file that is never written to its end. */
    public static final class ScriptedFile implements IncomingFile {
        public final Runnable failed;
        public Runnable appended = () -> {};
        public @Nullable Runnable finished;
        public boolean ingested;
        public boolean discarded;

        ScriptedFile(Runnable failed) {
            this.failed = failed;
        }

        @Override
        public void append(List<StoreWrite> rows, Runnable then) {
            appended = then;
        }

        @Override
        public void finish(Runnable then) {
            finished = then;
        }

        @Override
        public void ingest() {
            if (finished == null) {
                throw new AssertionError("it is not finished");
            }
            ingested = true;
        }

        @Override
        public void discard() {
            discarded = true;
        }
    }

    public final List<ScriptedFile> files = new ArrayList<>();
    public final List<Envelope> sent = new ArrayList<>();
    public final List<Boolean> served = new ArrayList<>();
    public final List<StoreBatch> batches = new ArrayList<>();
    public final List<Runnable> flushes = new ArrayList<>();
    public final List<Runnable> logFlushes = new ArrayList<>();
    final List<GroupId> stopped = new ArrayList<>();
    final List<RuntimeException> applyFailures = new ArrayList<>();
    public final List<Consumer<byte @Nullable []>> reads = new ArrayList<>();
    final List<Consumer<String>> readsDamaged = new ArrayList<>();
    public final List<ScriptedView> views = new ArrayList<>();
    public final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    final List<LogEntry> keptInLog = new ArrayList<>();
    final List<Long> logBegins = new ArrayList<>();
    public final List<LogEntry> changeLog = new ArrayList<>();
    public final List<LongConsumer> logReads = new ArrayList<>();
    public final List<Runnable> backlogReads = new ArrayList<>();
    public final List<LogEntry> backlog = new ArrayList<>();
    public boolean backlogHasSpace;
    public StreamRepairPort streamRepair = PlainStreamRepairPort.WITHOUT_GAPS;
    StoreRanges damage = StoreRanges.NONE;
    final List<StoreRanges> disowned = new ArrayList<>();
    public final List<ReplicaRecord> logged = new ArrayList<>();
    public int featureLevel = FeatureLevel.HIGHEST;
    public Throttling throttling = Throttling.OFF;
    public TimingPort timing = TimingPort.NONE;
    public long records;
    public boolean storeKeepsUp = true;
    public boolean diskIsFull;
    public boolean diskIsExhausted;
    public long storeBehindNanos;
    boolean mayLead = true;
    final List<Urgency> urgencies = new ArrayList<>();

    @Override
    public void send(Envelope envelope) {
        sent.add(envelope);
    }

    @Override
    public void appendToWal(GroupId group, ReplicaRecord record) {
        records++;
        logged.add(record);
    }

    @Override
    public void applyToStore(StoreBatch batch) {
        batches.add(batch);
    }

    @Override
    public StoreRanges damage() {
        return damage;
    }

    @Override
    public void disownDamage(StoreRanges keys) {
        disowned.add(keys);
    }

    @Override
    public void expediteStore(Urgency urgency) {
        urgencies.add(urgency);
    }

    @Override
    public Throttling throttling() {
        return throttling;
    }

    @Override
    public TimingPort timing() {
        return timing;
    }

    @Override
    public boolean diskIsFull() {
        return diskIsFull;
    }

    @Override
    public boolean diskIsExhausted() {
        return diskIsExhausted;
    }

    @Override
    public boolean storeKeepsUp() {
        return storeKeepsUp;
    }

    @Override
    public boolean mayLead() {
        return mayLead;
    }

    @Override
    public long storeBehindNanos() {
        return storeBehindNanos;
    }

    @Override
    public void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
        reads.add(then);
        readsDamaged.add(damaged);
    }

    @Override
    public void scanStore(StoreScan scan, Runnable then, Consumer<String> damaged) {}

    @Override
    public SnapshotView viewStore() {
        ScriptedView view = new ScriptedView(rows);
        views.add(view);
        return view;
    }

    @Override
    public IncomingFile newStoreFile(Runnable failed) {
        files.add(new ScriptedFile(failed));
        return files.getLast();
    }

    @Override
    public StreamRepairPort streamRepair() {
        return streamRepair;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    public void appendToChangeLog(GroupId group, LogEntry entry) {
        keptInLog.add(entry);
    }

    @Override
    public void recordChangeLogGap(GroupId group, long lsn) {
        logBegins.add(lsn);
    }

    @Override
    public void readChangeLog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, LongConsumer then) {
        for (LogEntry entry : changeLog) {
            if (entry.lsn() > afterLsn && entry.lsn() <= toLsn && !collector.collect(entry, 0)) {
                break;
            }
        }
        logReads.add(then);
    }

    @Override
    public boolean appendToBacklog(GroupId group, List<LogEntry> entries) {
        return backlogHasSpace && backlog.addAll(entries);
    }

    @Override
    public boolean hasBacklog(GroupId group) {
        return !backlog.isEmpty();
    }

    @Override
    public void readBacklog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, Runnable then) {
        for (LogEntry entry : backlog) {
            if (entry.lsn() > afterLsn && entry.lsn() <= toLsn && !collector.collect(entry, 0)) {
                break;
            }
        }
        backlogReads.add(then);
    }

    @Override
    public void flushStore(Runnable then) {
        flushes.add(then);
    }

    @Override
    public void flushChangeLog(Runnable then) {
        logFlushes.add(then);
    }

    @Override
    public long wallClockMillis() {
        return 0;
    }

    @Override
    public void servingChanged(GroupId group, boolean serves) {
        served.add(serves);
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {}

    @Override
    public void evaluationFailed(GroupId group, Throwable cause) {
        throw new AssertionError(cause);
    }

    @Override
    public void applyFailed(GroupId group, RuntimeException cause) {
        applyFailures.add(cause);
    }

    @Override
    public void replicaStopped(GroupId group, String reason) {
        stopped.add(group);
    }
}
