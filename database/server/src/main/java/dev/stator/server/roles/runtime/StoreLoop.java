package dev.stator.server.roles.runtime;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.PendingBatches;
import dev.stator.storageengine.store.StoreFile;
import dev.stator.storageengine.store.StoreView;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The two threads of a node's store. One writes what all shards have to apply; the other flushes,
 * meanwhile: a flush takes as long as the disk wants. Reads do not pass through here.
 *
 * <p>Nothing is lost by writing late, since the log has it, and single items are in memory until
 * the store has them. So what comes is {@linkplain PendingBatches kept together} for a while, and
 * an item that is written often meanwhile is written once. Ranges of keys are read from the store
 * alone, and {@linkplain #expedite hasten} it; where they are read now and then, what they wait for
 * is kept short.
 *
 * <p>A flush covers what was written before it began, and its positions are told by the writing
 * thread like everything else: no shard hears that something is on disk before it hears that it is
 * applied. One flush is under way at a time; what is asked for meanwhile is done by the next one,
 * together. A disk that cannot keep up is felt by the writes: the store waits once its memory is
 * full, and then {@link #keepsUp} tells that no more should come.
 *
 * <p>The node's change log is given its entries as they come. It is flushed after the store, before
 * any shard hears of the flush; so what is told to be on disk is in both. The same holds for the
 * spool.
 *
 * <p>Damage that no shard has a replica for is forgotten. The files of a damaged store can go once
 * every shard has started, and a flush has no void position and no damage.
 */
public final class StoreLoop implements AutoCloseable {
    /** The time after which a store that is written to seldom is flushed. */
    private static final long FLUSH_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How often a flush that waits for room looks for it. */
    private static final long SPACE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long what was given waits for more. */
    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** The same where work behind the scenes waits for it, or clients did lately. */
    private static final long GATHER_NANOS_SOON = TimeUnit.MILLISECONDS.toNanos(20);

    /** From the last write on, where a client waits: many small writes cost more than a few. */
    private static final long GATHER_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long RECENT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long writes go on when it is closed; the log has the rest. */
    private static final long CLOSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** What is written together at most, and the last batch. */
    private static final long WRITE_BYTES_MAX = 16L << 20;

    /**
     * What a write takes in memory besides its key and value, with the batch and task of its own.
     */
    private static final long OVERHEAD_BYTES = 300;

    /** The longest time between two looks at the age of the change log's files. */
    private static final long CLEANUP_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** What the node writes to; closed with the loop. */
    public record Stores(
            PartitionStore items,
            ChangeLog changes,
            Backlog backlog,
            DiskFullRetry diskFullRetry) {}

    /**
     * When the store is written and flushed, and how far it may be behind.
     *
     * @param gatherNanos how long what was given waits for more
     * @param unwrittenBytes of heap that may be given and not written. A leader takes no more
     *     writes then. A follower takes what it is sent all the same, however slow its own store is
     * @param unflushedBytes of log entries that are applied before the store is flushed, so that
     *     logs can be cut: shards keep in memory what lies between two flushes
     * @param groupUnflushedBytes the same for one group
     * @param memtableBytes the store is flushed before it has been written so much
     */
    public record StoreBounds(
            long gatherNanos,
            long unwrittenBytes,
            long unflushedBytes,
            long groupUnflushedBytes,
            long memtableBytes) {
        public static StoreBounds of(MemoryBudget memory) {
            return new StoreBounds(
                    GATHER_NANOS_MAX,
                    memory.unwrittenBytes(),
                    memory.unflushedBytes(),
                    memory.groupUnflushedBytes(),
                    memory.memtableBytes());
        }

        /** A memtable takes about a fifth more than the rows in it. */
        private long flushAfterWrittenBytes() {
            return memtableBytes / 16 * 13;
        }

        private long writeBytes() {
            return Math.min(WRITE_BYTES_MAX, memtableBytes / 2);
        }
    }

    /** What the loop tells the shards. */
    public interface Listener {
        /** Of one write, all that concerns a shard: up to where groups are applied now. */
        void applied(int shard, Map<GroupId, Long> lsns);

        void flushed(Map<Long, Long> lsns);

        /** Whether the disk has room for what is in memory; else a flush waits. */
        default boolean hasSpaceToFlush() {
            return true;
        }

        /** See {@link FreeSpace#spareBytes}. */
        default long spareBytes() {
            return Long.MAX_VALUE;
        }

        /** Makes durable what the node's spool was given. The flushing thread calls it. */
        default void flushSpool() {}

        /** How many shards there are. */
        int shards();
    }

    private sealed interface StoreTask {}

    private record Apply(int shard, StoreBatch batch, long bytes) implements StoreTask {}

    private record Ingest(StoreFile file) implements StoreTask {}

    private record Flush(Runnable then) implements StoreTask {}

    private record OpenView(Consumer<StoreView> then) implements StoreTask {}

    /** A flush has ended. */
    private record Flushed(Map<Long, Long> lsns, List<Runnable> callbacks) implements StoreTask {}

    private record Disown(int shard, StoreRanges damage) implements StoreTask {}

    private final PartitionStore store;
    private final ChangeLog changes;
    private final Backlog backlog;
    private final DiskFullRetry diskFullRetry;
    private final StoreBounds bounds;
    private final Listener listener;
    private final Consumer<Throwable> onFailure;
    private final ConcurrentLinkedQueue<StoreTask> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicLong unwrittenBytes = new AtomicLong();
    private final Parking parking = new Parking();
    private final Thread thread;
    private final ExecutorService flusher;
    private volatile boolean closed;
    private volatile boolean wantedNow;
    private volatile boolean wantedSoon;

    /** When something was last written while it kept up, or given to it while it had nothing. */
    private volatile long keptUpAtNanos;

    // ---- Of the writing thread

    private final PendingBatches pending = new PendingBatches();

    /** Of what is pending, by shard. */
    private SequencedMap<Integer, Map<GroupId, Long>> pendingLsns = new TreeMap<>();

    /** When the present pending batches are to be written at the latest. */
    private long dueNanos;

    private long lastWriteNanos = System.nanoTime();
    private long wantedNowNanos = lastWriteNanos - RECENT_WAIT_NANOS;

    /** Of what is pending, as it was given. */
    private long pendingBytes;

    /** Something was written, perhaps positions alone. */
    private boolean unflushed;

    private boolean flushing;
    private final List<Runnable> flushCallbacks = new ArrayList<>();

    /** What was given since the last flush began; see {@link #unflushedBytes}. */
    private long submittedSinceFlush;

    /** The sizes of the entries among that, by group, and the largest such sum. */
    private final Map<Long, Long> entryBytesSinceFlush = new HashMap<>();

    private long longestLogBytes;
    private long writtenSinceFlush;
    private long lastFlushNanos = lastWriteNanos;
    private long lastCleanupNanos = lastWriteNanos;

    /** What each shard has disowned last; one that has not started has no entry. */
    private final Map<Integer, StoreRanges> disowned = new TreeMap<>();

    public StoreLoop(
            String name,
            Stores stores,
            StoreBounds bounds,
            Listener listener,
            Consumer<Throwable> onFailure) {
        this.store = stores.items();
        this.changes = stores.changes();
        this.backlog = stores.backlog();
        this.diskFullRetry = stores.diskFullRetry();
        this.bounds = bounds;
        this.listener = listener;
        this.onFailure = onFailure;
        this.thread = new Thread(this::run, name);
        this.thread.setDaemon(true);
        this.flusher =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name(name + "-flush").factory());
    }

    public void start() {
        thread.start();
    }

    /** May be called by any shard's thread; the batches of one shard stay in order. */
    public void apply(int shard, StoreBatch batch) {
        batch.logged().ifPresent(entry -> log(new GroupId(batch.groupId()), entry));
        long bytes = heapBytes(batch);
        if (unwrittenBytes.get() == 0) {
            keptUpAtNanos = System.nanoTime(); // First, or it seems to have been behind for long.
        }
        unwrittenBytes.addAndGet(bytes);
        submit(new Apply(shard, batch, bytes));
    }

    /** Has the store ingest a finished file, in its place among the shard's batches. */
    void ingest(StoreFile file) {
        submit(new Ingest(file));
    }

    /**
     * Opens a view in its place among the shard's batches; {@code then} is called by the writing
     * thread.
     */
    void view(Consumer<StoreView> then) {
        submit(new OpenView(then));
        LockSupport.unpark(thread);
    }

    /** Gives the change log an entry at once, so that it can be read. By the group's thread. */
    public void log(GroupId group, LogEntry entry) {
        changes.add(group, entry, System.currentTimeMillis());
    }

    /** Of a value it is the whole array that stays. */
    private static long heapBytes(StoreBatch batch) {
        long bytes = batch.logged().map(LogEntry::sizeBytes).orElse(0);
        List<StoreWrite> writes = batch.writes();
        for (int i = 0; i < writes.size(); i++) {
            StoreWrite write = writes.get(i);
            bytes += OVERHEAD_BYTES + write.key().length;
            if (write instanceof StoreWrite.Put put) {
                bytes += put.value().array().length;
            }
        }
        return Math.max(bytes, OVERHEAD_BYTES); // A position alone is something to write, too.
    }

    /** Whether the store takes what it is given. */
    boolean keepsUp() {
        return unwrittenBytes.get() < bounds.unwrittenBytes();
    }

    public long unwrittenBytesMax() {
        return bounds.unwrittenBytes();
    }

    /** For how long on end it has not kept up, or has written nothing of what it was given. */
    long behindNanos() {
        return unwrittenBytes.get() == 0 ? 0 : System.nanoTime() - keptUpAtNanos;
    }

    /** Makes what was given so far durable; {@code then} is called by the writing thread. */
    public void flush(Runnable then) {
        submit(new Flush(then));
        LockSupport.unpark(thread);
    }

    /**
     * Makes durable what the change log was given so far, which takes little room: it does not wait
     * for more. {@code then} is called by the flushing thread.
     */
    void flushChanges(Runnable then) {
        flusher.execute(() ->
                runOrReport(() -> {
                    changes.flush();
                    backlog.flush(listener.spareBytes());
                    then.run();
                }));
    }

    /** See {@link dev.stator.storagenode.shard.port.ShardPort#disownDamage}. */
    void disown(int shard, StoreRanges damage) {
        submit(new Disown(shard, damage));
    }

    /** Somebody waits for what was given so far. */
    void expedite(Urgency urgency) {
        switch (urgency) {
            case NOW -> {
                wantedNow = true;
                LockSupport.unpark(thread);
            }
            case SOON -> wantedSoon = true;
        }
    }

    private void submit(StoreTask task) {
        tasks.add(task);
        parking.wake();
    }

    private void run() {
        runOrReport(() -> {
            try (store;
                    changes;
                    backlog;
                    flusher) {
                runOrReport(this::work); // Before the store is closed, which others would notice.
            }
        });
    }

    private void work() throws IOException {
        while (!closed) {
            runOnce();
        }
        writeAll(); // So that the next start has less to do.
    }

    private interface StoreAction {
        void run() throws IOException;
    }

    private void runOrReport(StoreAction work) {
        try {
            work.run();
        } catch (IOException e) {
            onFailure.accept(new UncheckedIOException(e));
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    private void runOnce() throws IOException {
        long now = System.nanoTime();
        // Looked at before the tasks are taken: whoever waits has given them before it said so.
        boolean isWantedNow = wantedNow;
        boolean isWantedSoon = wantedSoon;
        if (isWantedNow) {
            wantedNow = false;
            wantedNowNanos = now;
        }
        if (isWantedSoon) {
            wantedSoon = false;
        }
        boolean full = takeTasks(now);
        if (isWantedNow) {
            writeBy(lastWriteNanos + GATHER_NANOS_MIN);
        } else if (isWantedSoon) {
            writeBy(lastWriteNanos + GATHER_NANOS_SOON);
        }
        if (full) { // What is wanted may be among the rest.
            if (isWantedNow) {
                wantedNow = true;
            }
            if (isWantedSoon) {
                wantedSoon = true;
            }
        }
        boolean flushDue = flushDue(now);
        if (full || flushDue || (!pending.isEmpty() && now - dueNanos >= 0)) {
            write();
        }
        if (flushDue) {
            beginFlush(now);
        } else if (now - lastCleanupNanos >= CLEANUP_AFTER_NANOS) {
            lastCleanupNanos = now;
            flusher.execute(() -> runOrReport(this::cleanUp));
        }
        if (!full) {
            sleep();
        }
    }

    private void writeBy(long nanos) {
        if (!pending.isEmpty() && nanos - dueNanos < 0) {
            dueNanos = nanos;
        }
    }

    private void sleep() {
        if (pending.isEmpty()) {
            long untilFlush = lastFlushNanos + FLUSH_AFTER_NANOS - System.nanoTime();
            parking.park(
                    () -> tasks.isEmpty() && !closed,
                    listener.hasSpaceToFlush()
                            ? (untilFlush > 0 ? untilFlush : FLUSH_AFTER_NANOS)
                            : SPACE_POLL_NANOS);
        } else {
            long left = dueNanos - System.nanoTime();
            if (left > 0 && !closed) {
                LockSupport.parkNanos(this, Math.min(left, GATHER_NANOS_SOON));
            }
        }
    }

    /** Returns whether there may be more of them than are written together. */
    private boolean takeTasks(long now) throws IOException {
        for (StoreTask task = tasks.poll(); task != null; task = tasks.poll()) {
            switch (task) {
                case Apply apply -> {
                    handle(apply, now);
                    if (pending.sizeBytes() >= bounds.writeBytes()) {
                        return true;
                    }
                }
                case Ingest(StoreFile file) -> ingestNow(file);
                case Flush(Runnable then) -> flushCallbacks.add(then);
                case OpenView(Consumer<StoreView> then) -> {
                    write();
                    then.accept(store.view());
                }
                case Flushed flushed -> handle(flushed);
                case Disown disown -> handle(disown);
            }
        }
        return false;
    }

    private void ingestNow(StoreFile file) throws IOException {
        write();
        diskFullRetry.runOnStore(() -> store.ingest(file));
    }

    private void handle(Flushed flushed) {
        flushing = false;
        listener.flushed(flushed.lsns());
        flushed.callbacks().forEach(Runnable::run);
    }

    private void handle(Disown disown) throws IOException {
        write(); // The position that voids a replica, or the removal of one, comes first.
        StoreRanges damage = disown.damage();
        disowned.put(disown.shard(), damage);
        if (!damage.isEmpty()
                && disowned.size() == listener.shards()
                && disowned.values().stream().allMatch(damage::equals)
                && damage.equals(store.damage())) {
            diskFullRetry.runOnStore(() -> store.forget(damage));
            unflushed = true;
        }
    }

    private void handle(Apply apply, long now) {
        if (pending.isEmpty()) {
            boolean soon = now - wantedNowNanos < RECENT_WAIT_NANOS;
            dueNanos = now + (soon ? GATHER_NANOS_SOON : bounds.gatherNanos());
        }
        pendingBytes += apply.bytes();
        StoreBatch batch = apply.batch();
        pending.add(batch);
        submittedSinceFlush += unflushedBytes(apply);
        longestLogBytes =
                Math.max(
                        longestLogBytes,
                        entryBytesSinceFlush.merge(
                                batch.groupId(), (long) batch.entryBytes(), Long::sum));
        Map<GroupId, Long> lsns =
                pendingLsns.computeIfAbsent(apply.shard(), _ -> new LinkedHashMap<>());
        lsns.put(new GroupId(batch.groupId()), batch.appliedLsn());
        batch.child()
                .ifPresent(child -> lsns.put(new GroupId(child.groupId()), child.appliedLsn()));
    }

    /**
     * Returns the heap that a batch accounts for until the flush. The log holds its entry, and the
     * change log may hold another copy. A start after a crash gives the store all such batches at
     * once, so many small writes count for more than their entries.
     */
    private static long unflushedBytes(Apply apply) {
        long copies = apply.batch().logged().isPresent() ? 2 : 1;
        return Math.max(copies * apply.batch().entryBytes(), apply.bytes() / 3 * 2);
    }

    private void write() throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        writtenSinceFlush += pending.sizeBytes();
        List<StoreBatch> batches = pending.take();
        diskFullRetry.runOnStore(() -> store.write(batches));
        lastWriteNanos = System.nanoTime();
        unwrittenBytes.addAndGet(-pendingBytes);
        if (keepsUp()) {
            keptUpAtNanos = lastWriteNanos;
        }

        pendingBytes = 0;
        unflushed = true;
        SequencedMap<Integer, Map<GroupId, Long>> lsns = pendingLsns;
        pendingLsns = new TreeMap<>();
        lsns.forEach(listener::applied);
    }

    private void writeAll() throws IOException {
        long began = System.nanoTime();
        boolean more;
        do {
            more = takeTasks(System.nanoTime());
            write();
        } while (more && System.nanoTime() - began < CLOSE_NANOS_MAX);
    }

    private boolean flushDue(long now) {
        boolean isOverdue =
                now - lastFlushNanos >= FLUSH_AFTER_NANOS && (unflushed || !changes.isFlushed());
        boolean due =
                submittedSinceFlush >= bounds.unflushedBytes()
                        || longestLogBytes >= bounds.groupUnflushedBytes()
                        || writtenSinceFlush + pending.sizeBytes()
                                >= bounds.flushAfterWrittenBytes()
                        || isOverdue
                        || !flushCallbacks.isEmpty();
        return due && !flushing && listener.hasSpaceToFlush();
    }

    private void beginFlush(long now) {
        flushing = true;
        unflushed = false;
        lastFlushNanos = now;
        submittedSinceFlush = 0;
        entryBytesSinceFlush.clear();
        longestLogBytes = 0;
        writtenSinceFlush = 0;
        List<Runnable> callbacks = List.copyOf(flushCallbacks);
        flushCallbacks.clear();
        boolean mayBeIntact = disowned.size() == listener.shards() && store.damage().isEmpty();
        flusher.execute(() -> flush(callbacks, mayBeIntact));
    }

    /** By the flushing thread. */
    private void flush(List<Runnable> callbacks, boolean mayBeIntact) {
        runOrReport(() -> {
            Map<Long, Long> lsns = new TreeMap<>();
            SortedMap<Long, StorePosition> positions = diskFullRetry.callStore(store::flush);
            positions.forEach((group, position) -> lsns.put(group, position.appliedLsn()));
            if (mayBeIntact && store.wasReplaced() && isIntact(positions.values())) {
                store.onAllReplicasIntact();
            }
            changes.flush();
            listener.flushSpool();
            submit(new Flushed(lsns, callbacks));
            cleanUp();
        });
    }

    /** A file is sealed by writing it again; where there is no room for that, old ones still go. */
    private void cleanUp() throws IOException {
        Set<Long> hosted = store.appliedPositions().keySet();
        long now = System.currentTimeMillis();
        backlog.cleanUp(now, listener.spareBytes()); // First: the others may wait for its room.
        if (listener.hasSpaceToFlush()) {
            changes.cleanUp(now, hosted::contains);
        } else {
            changes.deleteOld(now, hosted::contains);
        }
    }

    private static boolean isIntact(Collection<StorePosition> positions) {
        return positions.stream().noneMatch(StorePosition::isNoStore);
    }

    @Override
    public void close() {
        boolean neverRan = !closed && thread.getState() == Thread.State.NEW;
        closed = true;
        store.stopSalvage();
        LockSupport.unpark(thread);
        if (neverRan) {
            run(); // Writes what it was given, and closes the files.
        }
        if (!Thread.currentThread().equals(thread) && thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
