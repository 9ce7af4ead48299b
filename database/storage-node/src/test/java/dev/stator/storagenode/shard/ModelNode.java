package dev.stator.storagenode.shard;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ScrubLimits;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A real shard of a {@link ModelGroup}, on a log in a list and a {@link ModelStore}. */
final class ModelNode implements PlainShardPort {
    private static final long MILLIS = ModelGroup.MILLIS;

    final NodeId id;
    ModelStore store = new ModelStore();

    /** The store fails at its damage, and cannot tell where that is. */
    boolean hidesDamage;

    /** The spool of a run that starts from now on. */
    @Nullable ModelSpool spool;

    boolean flushesByItself = true;
    boolean isBeingSalvaged;
    boolean hasSpaceForEvidence = true;
    long evidenceMillis;
    final List<StoreWrite> evidence = new ArrayList<>();

    private final ModelGroup group;
    private final List<byte[]> log = new ArrayList<>();
    private @Nullable StorageShard shard;
    private long run;
    private long records;
    private long logAtNanos;
    private long storeAtNanos;

    /** Whether the last position that the store was given is void. */
    private boolean isVoid;

    ModelNode(ModelGroup group, NodeId id) {
        this.group = group;
        this.id = id;
    }

    void start() {
        if (shard != null) {
            return;
        }
        var setup =
                new ShardSetup(
                        id,
                        ModelGroup.NODES,
                        0,
                        ++run,
                        Timing.DEFAULT,
                        group.limits,
                        group.cacheBytes,
                        0);
        StorageShard started = new StorageShard(setup, this, group.nowNanos);
        shard = started;
        records = 0;
        isVoid = store.present.position.isNoStore();
        log.forEach(record -> started.logged().recover(ModelGroup.ID, record));
        started.start(Map.of(ModelGroup.ID.value(), store.present.position), group.nowNanos);
        started.host(ModelGroup.REPLICA);
        tick();
    }

    private void tick() {
        after(
                20 * MILLIS,
                running -> {
                    running.onTick(group.nowNanos);
                    if (group.random.nextInt(20) == 0 && flushesByItself) {
                        flushStore(() -> {});
                    }
                    if (group.random.nextInt(200) == 0) {
                        checkpoint();
                    }
                    tick();
                });
    }

    /** A start finds the log cut only after this. */
    void checkpoint() {
        after(0, running -> running.checkpoint(ModelGroup.ID, group.nowNanos));
    }

    void crash() {
        shard = null;
        store.crash(group.random);
        Optional.ofNullable(spool).ifPresent(ModelSpool::crash);
    }

    Optional<ReplicaStatus> status() {
        return Optional.ofNullable(shard).flatMap(up -> up.status(ModelGroup.ID, group.nowNanos));
    }

    /** Gives the shard an event later, unless the node has crashed by then. */
    void after(long nanos, Consumer<StorageShard> event) {
        StorageShard running = shard;
        group.after(
                nanos,
                () -> {
                    if (running != null && running == shard) {
                        running.resume(() -> event.accept(running), group.nowNanos);
                        running.flush(group.nowNanos);
                    }
                });
    }

    private void soon(Runnable then) {
        after(group.random.nextLong(4 * MILLIS), _ -> then.run());
    }

    /** The store works in the order in which it is asked. */
    private void inStore(Consumer<StorageShard> work) {
        storeAtNanos = Math.max(storeAtNanos, group.nowNanos + group.random.nextLong(5 * MILLIS));
        after(storeAtNanos - group.nowNanos, work);
    }

    @Override
    public void send(Envelope envelope) {
        group.send(envelope);
    }

    @Override
    public void appendToWal(GroupId ignored, ReplicaRecord record) {
        byte[] encoded = ReplicaRecordCodec.encode(record);
        long number = ++records;
        logAtNanos = Math.max(logAtNanos, group.nowNanos + group.random.nextLong(2 * MILLIS));
        after(
                logAtNanos - group.nowNanos,
                running -> {
                    log.add(encoded);
                    running.onLogSynced(number, group.nowNanos);
                });
    }

    @Override
    public void applyToStore(StoreBatch batch) {
        boolean isOfSnapshot = isVoid || batch.appliedLsn() == 0;
        isVoid = batch.appliedLsn() == 0;
        if (!isOfSnapshot) {
            group.committed(batch);
        }
        write(batch, isOfSnapshot && !isVoid && !group.hasWrongRows);
    }

    @Override
    public void repairStore(StoreBatch batch) {
        group.count("repairs");
        group.whenRepairing.accept(this, batch);
        write(batch, !group.scrubs); // A repair may leave further wrong rows.
    }

    private void write(StoreBatch batch, boolean isChecked) {
        inStore(running -> {
            store.apply(batch);
            if (isChecked) {
                group.check(this);
            }
            running.onStoreApplied(ModelGroup.ID, batch.appliedLsn(), group.nowNanos);
        });
    }

    @Override
    public void flushStore(Runnable then) {
        inStore(running -> {
            store.flush();
            Optional.ofNullable(spool).ifPresent(ModelSpool::flush);
            long lsn = store.present.position.appliedLsn();
            running.onStoreFlushed(Map.of(ModelGroup.ID.value(), lsn), group.nowNanos);
            then.run();
        });
    }

    @Override
    public boolean storeIsBeingSalvaged() {
        return isBeingSalvaged;
    }

    @Override
    public StoreRanges damage() {
        return hidesDamage ? StoreRanges.NONE : store.present.damage;
    }

    @Override
    public void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
        soon(() -> {
            if (store.present.damage.contains(key)) {
                damaged.accept("a hole");
            } else {
                then.accept(store.present.rows.get(key));
            }
        });
    }

    @Override
    public void scanStore(StoreScan scan, Runnable then, Consumer<String> damaged) {
        group.count("scans");
        soon(() -> scan(store.present, scan, then, damaged));
    }

    private static void scan(
            ModelStore.State state, StoreScan scan, Runnable then, Consumer<String> damaged) {
        if (state.scan(scan)) {
            then.run();
        } else {
            damaged.accept("a hole");
        }
    }

    @Override
    public SnapshotView viewStore() {
        ModelStore.State viewed = store.present.copy();
        return new SnapshotView() {
            @Override
            public StorePosition position(GroupId ignored) {
                return viewed.position;
            }

            @Override
            public void scan(StoreScan scan, Runnable then, Consumer<String> damaged) {
                soon(() -> ModelNode.scan(viewed, scan, then, damaged));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public IncomingFile newStoreFile(Runnable failed) {
        List<StoreWrite> written = new ArrayList<>();
        return new IncomingFile() {
            @Override
            public void append(List<StoreWrite> rows, Runnable then) {
                written.addAll(rows);
                soon(group.hasFaults && group.random.nextInt(400) == 0 ? failed : then);
            }

            @Override
            public void finish(Runnable then) {
                soon(group.hasFaults && group.random.nextInt(10) == 0 ? failed : then);
            }

            @Override
            public void ingest() {
                group.count("files");
                inStore(_ -> {
                    store.ingest(written);
                    if (group.hasFaults && group.random.nextInt(4) == 0) {
                        group.restart(
                                ModelNode.this, 100); // The file is there, and its position not.
                    }
                });
            }

            @Override
            public void discard() {}
        };
    }

    ScrubState scrubState() {
        return PartitionState.decode(store.present.position.state()).scrub();
    }

    @Override
    public Optional<ScrubPort> scrub() {
        return group.scrubs ? Optional.of(new Scrub()) : Optional.empty();
    }

    private final class Scrub implements ScrubPort {
        @Override
        public ScrubLimits limits() {
            return group.scrubLimits;
        }

        @Override
        public void viewAfterBatches(Consumer<SnapshotView> then) {
            inStore(_ -> then.accept(viewStore()));
        }

        @Override
        public void keepEvidence(
                GroupId ignored, long lsn, List<StoreWrite> rows, Consumer<Boolean> kept) {
            after(
                    evidenceMillis * MILLIS + group.random.nextLong(4 * MILLIS),
                    _ -> {
                        if (hasSpaceForEvidence) {
                            evidence.addAll(rows);
                        }
                        kept.accept(hasSpaceForEvidence);
                    });
            group.count("evidence");
        }

        @Override
        public Optional<ArchiveCopy> archive() {
            return Optional.ofNullable(group.archive).map(archive -> archive.at(ModelNode.this));
        }

        @Override
        public void found(GroupId ignored, ScrubFinding finding) {
            group.findings.add(finding);
        }
    }

    @Override
    public Optional<SpoolPort> spool() {
        return Optional.ofNullable(spool).map(Spooling::new);
    }

    private final class Spooling implements SpoolPort {
        private final ModelSpool spool;

        Spooling(ModelSpool spool) {
            this.spool = spool;
        }

        @Override
        public SpoolSink sink() {
            return spool;
        }

        @Override
        public long monotonicMicros() {
            return wallClockMillis() * 1000;
        }

        @Override
        public long closeLagMicros() {
            return ModelSpool.CLOSE_LAG_MICROS;
        }

        @Override
        public void flush(Runnable then) {
            soon(() -> {
                spool.flush();
                then.run();
            });
        }

        @Override
        public void viewAfterBatches(Consumer<SnapshotView> then) {
            inStore(_ -> then.accept(viewStore()));
        }
    }

    @Override
    public int featureLevel() {
        return group.featureLevel;
    }

    @Override
    public void flushChangeLog(Runnable then) {
        soon(then);
    }

    @Override
    public void appendToChangeLog(GroupId ignored, LogEntry entry) {}

    @Override
    public void recordChangeLogGap(GroupId ignored, long lsn) {
        group.count("snapshots");
    }

    @Override
    public void readChangeLog(
            GroupId ignored, long afterLsn, long toLsn, LogCollector collector, LongConsumer then) {
        throw new AssertionError("the table has no stream");
    }

    @Override
    public boolean appendToBacklog(GroupId ignored, List<LogEntry> entries) {
        return false;
    }

    @Override
    public boolean hasBacklog(GroupId ignored) {
        return false;
    }

    @Override
    public void readBacklog(
            GroupId ignored, long afterLsn, long toLsn, LogCollector collector, Runnable then) {
        soon(then);
    }

    @Override
    public boolean storeKeepsUp() {
        return true;
    }

    @Override
    public long storeBehindNanos() {
        return 0;
    }

    @Override
    public long wallClockMillis() {
        return 1 + group.nowNanos / MILLIS;
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {}

    @Override
    public void evaluationFailed(GroupId ignored, Throwable cause) {
        throw new AssertionError(cause);
    }

    @Override
    public void applyFailed(GroupId ignored, RuntimeException cause) {
        throw cause;
    }

    @Override
    public void replicaStopped(GroupId ignored, String reason) {
        throw new AssertionError(reason);
    }
}
