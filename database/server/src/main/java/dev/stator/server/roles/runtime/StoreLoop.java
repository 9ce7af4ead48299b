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
import java.util.function.LongSupplier;

/**
 * Applies the batches of all shards to a node's store, and flushes the store. One thread writes. A
 * second one flushes meanwhile, because a flush may take long. Reads do not pass through here.
 *
 * <p>A batch is first pending, then written, and then flushed. Writing late loses nothing: the log
 * has the entries, and items stay in memory until the store has them. So batches are {@linkplain
 * PendingBatches merged} for a while, and an item that changes often is written once. Range reads
 * use only the store, so they {@linkplain #expedite expedite} the write, and the delay stays short
 * for some time after them.
 *
 * <p>The shards rely on these invariants:
 *
 * <ul>
 *   <li>The batches of one shard are applied in order.
 *   <li>A flush covers all that was written before it began.
 *   <li>A position is reported as applied before it is reported as flushed, since the writing
 *       thread reports both.
 *   <li>The change log, which gets its entries at once, and the spool are flushed after the store
 *       and before the flush is reported. So a flushed position is durable in all three.
 * </ul>
 *
 * <p>One flush runs at a time, and the next one serves all requests that arrive meanwhile. A slow
 * disk causes back pressure: the store blocks once its memory is full, and {@link #keepsUp} then
 * returns false.
 *
 * <p>The store forgets its unreadable ranges once every shard reports that they lie outside its
 * replicas. The files of a replaced, damaged store are deleted after a flush, if every shard has
 * started, no range is unreadable, and no replica lacks its items (has a no-store position).
 */
public final class StoreLoop implements AutoCloseable {
    /** The time after which a store that is written to seldom is flushed. */
    private static final long FLUSH_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How often a postponed flush checks for disk space. */
    private static final long SPACE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long pending batches wait for more batches. */
    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** The shorter delay if background work waits for the write, or a client did recently. */
    private static final long GATHER_NANOS_SOON = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The least time between writes while a client waits. Many small writes cost more than a few
     * large ones.
     */
    private static final long GATHER_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long RECENT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a close keeps writing. The log has the rest. */
    private static final long CLOSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** The size limit of one write. Its last batch may exceed it. */
    private static final long WRITE_BYTES_MAX = 16L << 20;

    /** The heap that a write takes besides its key and value, if it has its own batch and task. */
    private static final long OVERHEAD_BYTES = 300;

    /** The longest time between two checks of the age of the change log's files. */
    private static final long CLEANUP_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The stores that the loop writes to. They are closed with the loop. */
    public record Stores(
            PartitionStore items,
            ChangeLog changes,
            Backlog backlog,
            DiskFullRetry diskFullRetry) {}

    /**
     * When the store is written and flushed, and how far it may be behind.
     *
     * @param gatherNanos how long pending batches wait for more
     * @param unwrittenBytes the heap that unwritten batches may take. Beyond it a leader accepts no
     *     more writes. A follower still accepts entries, however slow its store is
     * @param unflushedBytes the bytes of applied log entries that trigger a flush, so that logs can
     *     be truncated. Shards keep the entries between two flushes in memory
     * @param groupUnflushedBytes the same limit for one group
     * @param memtableBytes the store is flushed before this much is written to it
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

    /** The loop's callbacks to the shards and the node. */
    public interface Listener {
        /** Reports the LSNs up to which one write has applied a shard's groups. */
        void applied(int shard, Map<GroupId, Long> lsns);

        void flushed(Map<Long, Long> lsns);

        /**
         * Returns whether the disk has space for the memtables. Otherwise the flush is postponed.
         */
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
    private final LongSupplier agreedMillis;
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

    /**
     * The time of the last write after which the store kept up, or at which an idle store got a
     * batch.
     */
    private volatile long keptUpAtNanos;

    // ---- Owned by the writing thread

    private final PendingBatches pending = new PendingBatches();

    /** The last LSN of each group in the pending batches, by shard. */
    private SequencedMap<Integer, Map<GroupId, Long>> pendingLsns = new TreeMap<>();

    /** When the present pending batches are to be written at the latest. */
    private long dueNanos;

    private long lastWriteNanos = System.nanoTime();
    private long wantedNowNanos = lastWriteNanos - RECENT_WAIT_NANOS;

    /** The heap size of the pending batches before they were merged. */
    private long pendingBytes;

    /** Whether anything was written since the last flush began, even if only positions. */
    private boolean unflushed;

    private boolean flushing;
    private final List<Runnable> flushCallbacks = new ArrayList<>();

    /** The bytes submitted since the last flush began; see {@link #unflushedBytes}. */
    private long submittedSinceFlush;

    /**
     * The bytes of each group's entries since the last flush began. The next field is their
     * maximum.
     */
    private final Map<Long, Long> entryBytesSinceFlush = new HashMap<>();

    private long longestLogBytes;
    private long writtenSinceFlush;
    private long lastFlushNanos = lastWriteNanos;
    private long lastCleanupNanos = lastWriteNanos;

    /**
     * The damage that each shard last reported as outside its replicas. A shard that has not
     * started has no entry.
     */
    private final Map<Integer, StoreRanges> disowned = new TreeMap<>();

    public StoreLoop(
            String name,
            Stores stores,
            StoreBounds bounds,
            LongSupplier agreedMillis,
            Listener listener,
            Consumer<Throwable> onFailure) {
        this.agreedMillis = agreedMillis;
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
            keptUpAtNanos = System.nanoTime(); // Set it first, or the store would seem far behind.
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

    /**
     * Adds an entry to the change log at once, so that it can be read. The group's thread calls it.
     */
    public void log(GroupId group, LogEntry entry) {
        changes.add(group, entry, System.currentTimeMillis());
    }

    /** Returns the heap that a batch retains. A value counts with its whole backing array. */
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
        return Math.max(bytes, OVERHEAD_BYTES); // A batch without rows still writes a position.
    }

    /** Returns whether the unwritten batches are within their bound. */
    boolean keepsUp() {
        return unwrittenBytes.get() < bounds.unwrittenBytes();
    }

    public long unwrittenBytesMax() {
        return bounds.unwrittenBytes();
    }

    /**
     * Returns how long the store has continuously been over its bound, or has written none of its
     * pending batches.
     */
    long behindNanos() {
        return unwrittenBytes.get() == 0 ? 0 : System.nanoTime() - keptUpAtNanos;
    }

    /** Makes the batches submitted so far durable; {@code then} is called by the writing thread. */
    public void flush(Runnable then) {
        submit(new Flush(then));
        LockSupport.unpark(thread);
    }

    /**
     * Flushes the change log and the backlog. That needs little disk space, so it is not postponed
     * on a full disk. The flushing thread calls {@code then}.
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

    /** Brings the next write forward, because a caller waits for the batches submitted so far. */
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
                runOrReport(this::work); // Report before the close makes other threads fail.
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

    private void runOrReport(StoreAction action) {
        try {
            action.run();
        } catch (IOException e) {
            onFailure.accept(new UncheckedIOException(e));
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    private void runOnce() throws IOException {
        long now = System.nanoTime();
        // Read the flags before taking the tasks: a caller submits its batches before it sets a
        // flag.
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
        if (full) { // The awaited batch may still be queued.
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

    /**
     * Handles queued tasks. Returns true if it stopped because the pending batches fill one write.
     */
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
        write(); // A replica's no-store position, or its removal, must be written first.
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

    /** Runs on the flushing thread. */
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

    /**
     * Cleans up the backlog and the change log. Sealing a file rewrites it, so on a full disk old
     * files are only deleted.
     */
    private void cleanUp() throws IOException {
        Set<Long> hosted = store.appliedPositions().keySet();
        // A clock that has jumped ahead must delete nothing.
        long now = Math.min(System.currentTimeMillis(), agreedMillis.getAsLong());
        // First, since the others may need the space that it frees.
        backlog.cleanUp(now, listener.spareBytes());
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
            run(); // Writes the submitted batches, and closes the files.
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
