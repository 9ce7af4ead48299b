package dev.stator.storageengine.store;

import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A store in memory: for clusters that keep nothing, and instead of RocksDB in simulations. It
 * keeps its state after each write since the last flush, so that {@link #crash} can go back to any
 * of them; as its maps are persistent, a state costs the paths that the write changed.
 */
public final class MemoryPartitionStore implements PartitionStore {
    /**
     * With more writes unflushed the oldest becomes durable by itself, as when a memtable fills.
     */
    public static final int UNFLUSHED_WRITES_MAX = 10_000;

    /** Items and positions, each with its checksum, as they were after some write. */
    record State(
            PersistentMap<MemoryValue> items,
            PersistentMap<byte[]> positions,
            UnreadableRanges unreadable) {
        static final State EMPTY =
                new State(PersistentMap.empty(), PersistentMap.empty(), UnreadableRanges.NONE);

        State apply(StoreBatch batch) {
            PersistentMap<MemoryValue> changed = items;
            for (RangeDelete delete : batch.rangeDeletes()) {
                changed = changed.without(delete.range());
            }
            byte[] group = StoredPosition.key(batch.groupId());
            return new State(
                    with(changed, batch.writes()),
                    batch.removesPosition()
                            ? positions.without(group)
                            : positions.with(group, StoredPosition.value(group, batch)),
                    unreadable.after(List.of(batch)));
        }

        State with(List<StoreWrite> rows) {
            return new State(with(items, rows), positions, unreadable);
        }

        private static PersistentMap<MemoryValue> with(
                PersistentMap<MemoryValue> items, List<StoreWrite> writes) {
            PersistentMap<MemoryValue> changed = items;
            for (StoreWrite write : writes) {
                changed =
                        switch (write) {
                            case StoreWrite.Put(var key, var value) ->
                                    changed.with(key, MemoryValue.of(key, value));
                            case StoreWrite.Delete(var key) -> changed.without(key);
                        };
            }
            return changed;
        }

        SortedMap<Long, StorePosition> appliedPositions() throws CorruptItemException {
            SortedMap<Long, StorePosition> found = new TreeMap<>();
            positions.<CorruptItemException>forEach((key, stored) -> {
                found.put(StoredPosition.groupId(key), StoredPosition.read(key, stored));
                return true;
            });
            return found;
        }
    }

    private final UseGuard guard = new UseGuard("the store");
    private final FailedKeys failed = new FailedKeys();
    // The states after the writes that are not durable yet, in their order; the last is current.
    private final ArrayDeque<State> unflushed = new ArrayDeque<>();
    private State durable;

    /** Counts the writes. */
    private long writes;

    /**
     * Ingested rows. They are durable at once, but only the states from the given write on contain
     * them.
     */
    private record Ingested(long afterWrites, List<StoreWrite> rows) {}

    private final ArrayDeque<Ingested> ingested = new ArrayDeque<>();

    private volatile State current;

    private final int unflushedMax;

    public MemoryPartitionStore() {
        this(State.EMPTY, UNFLUSHED_WRITES_MAX);
    }

    /** Returns a store that keeps no earlier state, so that what is deleted is freed at once. */
    public static MemoryPartitionStore withoutCrashes() {
        return new MemoryPartitionStore(State.EMPTY, 0);
    }

    private MemoryPartitionStore(State state, int unflushedMax) {
        this.unflushedMax = unflushedMax;
        durable = state;
        current = state;
    }

    @Override
    public synchronized void write(List<StoreBatch> batches) {
        guard.enter();
        try {
            State state = current;
            for (StoreBatch batch : batches) {
                state = state.apply(batch);
            }
            current = state;
            failed.written(batches);
            unflushed.addLast(state);
            writes++;
            if (unflushed.size() > unflushedMax) {
                durable = unflushed.removeFirst();
                ingested.removeIf(file -> file.afterWrites() <= writes - unflushed.size());
            }
        } finally {
            guard.leave();
        }
    }

    /** Returns how many of the latest writes a crash may still lose. */
    public synchronized int unflushedWrites() {
        return unflushed.size();
    }

    /**
     * Ends this store as a crash does, and returns what is found afterwards.
     *
     * @param kept how many of the unflushed writes survive, from the oldest on: chosen by the
     *     caller, from 0 to {@link #unflushedWrites}
     */
    public synchronized MemoryPartitionStore crash(int kept) {
        if (kept < 0 || kept > unflushed.size()) {
            throw new IllegalArgumentException(kept + " of " + unflushed.size() + " writes");
        }
        guard.close();
        State survived = durable;
        for (int i = 0; i < kept; i++) {
            survived = unflushed.removeFirst();
        }
        return withIngested(survived);
    }

    /** Returns a store with a surviving state, plus the rows that were ingested after it. */
    private MemoryPartitionStore withIngested(State survived) {
        State state = survived;
        for (Ingested file : ingested) {
            if (file.afterWrites() > writes - unflushed.size()) {
                state = state.with(file.rows());
            }
        }
        return new MemoryPartitionStore(state, unflushedMax);
    }

    /** Returns a store that holds what a crash would certainly leave of this one now. */
    public synchronized MemoryPartitionStore copyOfDurable() {
        return withIngested(durable);
    }

    /**
     * Flips a bit of what is stored under a key, its checksum included; for tests of what damage
     * does. The bits count from the lowest of the first byte.
     */
    public synchronized void flipBit(byte[] key, int bit) {
        MemoryValue stored = current.items.get(key);
        if (stored == null || bit >= (stored.value().length() + Integer.BYTES) * Byte.SIZE) {
            throw new IllegalArgumentException("there is no such bit");
        }
        byte[] damaged = stored.encode();
        damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        amend(
                new State(
                        current.items.with(key, MemoryValue.parse(damaged)),
                        current.positions,
                        current.unreadable));
    }

    /** Loses the rows of a range, as a salvage of damaged files does; for tests. */
    public synchronized void lose(StoreRange range) {
        amend(
                new State(
                        current.items.without(range),
                        current.positions,
                        current.unreadable.with(range)));
    }

    @Override
    public StoreRanges damage() {
        return failed.with(current.unreadable);
    }

    @Override
    public synchronized void forget(StoreRanges damage) {
        failed.forget(damage);
        UnreadableRanges left = new UnreadableRanges(current.unreadable.keys().without(damage));
        amend(new State(current.items, current.positions, left));
    }

    /** Changes the state as a part of the last write. */
    private void amend(State changed) {
        current = changed;
        if (unflushed.isEmpty()) {
            durable = current;
        } else {
            unflushed.removeLast();
            unflushed.addLast(current);
        }
    }

    @Override
    public StoreView view() {
        guard.enter();
        return new View(current);
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        guard.enter();
        try {
            return get(current, key);
        } finally {
            guard.leave();
        }
    }

    @Override
    public MemoryRead getFromMemory(byte[] key) throws IOException {
        return new MemoryRead.Known(get(key));
    }

    @Override
    public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
        guard.enter();
        try {
            scan(current, range, true, visitor);
        } finally {
            guard.leave();
        }
    }

    @Override
    public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
        guard.enter();
        try {
            scan(current, range, false, visitor);
        } finally {
            guard.leave();
        }
    }

    private byte @Nullable [] get(State state, byte[] key) throws IOException {
        MemoryValue stored = state.items.get(key);
        return state.unreadable.checked(key, stored == null ? null : read(key, stored));
    }

    private void scan(State state, StoreRange range, boolean forward, ItemVisitor visitor)
            throws IOException {
        state.unreadable.scan(
                range,
                forward,
                visitor,
                (part, visit) -> {
                    PersistentMap.Visitor<MemoryValue, IOException> checking =
                            (key, stored) -> visit.visit(key.clone(), read(key, stored));
                    if (forward) {
                        state.items.forEach(part, checking);
                    } else {
                        state.items.forEachReverse(part, checking);
                    }
                });
    }

    private byte[] read(byte[] key, MemoryValue stored) throws CorruptItemException {
        try {
            return stored.read(key);
        } catch (CorruptItemException e) {
            failed.note(key);
            throw e;
        }
    }

    @Override
    public SortedMap<Long, StorePosition> appliedPositions() {
        try {
            return current.appliedPositions();
        } catch (CorruptItemException e) {
            throw new IllegalStateException("a position in memory was changed", e);
        }
    }

    @Override
    public synchronized SortedMap<Long, StorePosition> flush() throws IOException {
        guard.enter();
        try {
            durable = current;
            unflushed.clear();
            ingested.clear();
            return durable.appliedPositions();
        } finally {
            guard.leave();
        }
    }

    @Override
    public StoreFile newFile() {
        return new MemoryStoreFile();
    }

    @Override
    public synchronized void ingest(StoreFile file) throws IOException {
        List<StoreWrite> rows = ((MemoryStoreFile) file).rows();
        file.discard();
        guard.enter();
        try {
            current = current.with(rows);
            if (unflushed.isEmpty()) {
                durable = current;
            } else {
                unflushed.removeLast();
                unflushed.addLast(current);
                ingested.add(new Ingested(writes, rows));
            }
        } finally {
            guard.leave();
        }
    }

    @Override
    public void close() throws IOException {
        if (guard.close() && !guard.awaitUnused(CLOSE_MILLIS_MAX)) {
            throw new StoreException("the store is still in use");
        }
    }

    private final class View implements StoreView {
        private final State state;
        private final UseGuard viewGuard = new UseGuard("the view");

        View(State state) {
            this.state = state;
        }

        @Override
        public @Nullable StorePosition position(long groupId) throws IOException {
            viewGuard.enter();
            try {
                byte[] key = StoredPosition.key(groupId);
                byte[] stored = state.positions.get(key);
                return stored == null ? null : StoredPosition.read(key, stored);
            } finally {
                viewGuard.leave();
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) throws IOException {
            viewGuard.enter();
            try {
                return MemoryPartitionStore.this.get(state, key);
            } finally {
                viewGuard.leave();
            }
        }

        @Override
        public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
            viewGuard.enter();
            try {
                MemoryPartitionStore.this.scan(state, range, true, visitor);
            } finally {
                viewGuard.leave();
            }
        }

        @Override
        public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
            viewGuard.enter();
            try {
                MemoryPartitionStore.this.scan(state, range, false, visitor);
            } finally {
                viewGuard.leave();
            }
        }

        @Override
        public void close() {
            if (viewGuard.close()) {
                guard.leave();
            }
        }
    }
}
