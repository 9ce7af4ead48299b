package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storagenode.partition.LogReplay;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads a leader's replica chunk by chunk. Rows come from a view of the store, in key order. Once
 * the log has grown enough above that view, a newer view replaces it, and the next chunks carry the
 * changes that the entries in between made to the rows already read. So after each chunk all rows
 * below the cursor are as of one LSN, and a snapshot that takes an hour needs only seconds of log.
 */
final class SnapshotSource {
    /** A newer view is taken once the log has grown by the size of this many chunks. */
    static final int CHUNKS_PER_VIEW = 16;

    /** Bounds the time for which replaying entries occupies the shard's thread. */
    private static final int ENTRIES_PER_CHUNK_MAX = 256;

    private static final byte[] ABOVE_ALL_KEYS = {(byte) 0xFF};

    /** The changes or rows that take a receiver from one cursor to the next. */
    record Chunk(
            SnapshotCursor from,
            SnapshotCursor to,
            List<RangeDelete> rangeDeletes,
            List<StoreWrite> writes) {
        boolean isLast() {
            return Arrays.equals(to.key(), ABOVE_ALL_KEYS);
        }
    }

    private final HostedReplica replica;
    private final StoreViews views;
    private final LogReplay replay;
    private final int chunkBytes;
    private SnapshotView view;
    private StorePosition viewed;
    private SnapshotCursor cursor = SnapshotCursor.START;

    /** The size of the entries above the view, up to {@link #countedLsn}. */
    private long grownBytes;

    private long countedLsn;

    /** Whether another thread is reading the view, which must stay open until it is done. */
    private boolean reading;

    private boolean ended;

    SnapshotSource(HostedReplica replica, StoreViews views, int chunkBytes) {
        this.replica = replica;
        this.views = views;
        this.replay = new LogReplay(replica.descriptor());
        this.chunkBytes = chunkBytes;
        this.view = views.open();
        this.viewed = view.position(replica.id());
        this.countedLsn = viewed.appliedLsn();
    }

    /**
     * Continues from the receiver's cursor if the log reaches back to it, and starts over
     * otherwise.
     *
     * @return the LSN above which the log must be kept
     */
    long resume(SnapshotCursor held) {
        if (held.isStart()
                || held.lsn() < replica.group().baseLsn()
                || (awaitsCommit(held) && !replica.storage().isDamaged())
                || isSplitSince(held)) {
            return viewed.appliedLsn();
        }
        cursor = held;
        return held.lsn();
    }

    /**
     * Returns whether the receiver's cursor is at an entry that this leader has not committed. A
     * new leader may need that receiver for the commit, so it starts over. A damaged leader waits
     * instead, since the receiver may have rows that it lacks.
     */
    private boolean awaitsCommit(SnapshotCursor held) {
        return replica.group().committedLsn() < held.lsn()
                && held.lsn() <= replica.group().lastLsn();
    }

    /**
     * Returns whether the log has the entries that the receiver lacks, and the view is not behind
     * the receiver.
     */
    boolean canContinue() {
        long neededLsn = cursor.isStart() ? viewed.appliedLsn() : cursor.lsn();
        return neededLsn >= replica.group().baseLsn()
                && neededLsn <= viewed.appliedLsn()
                && !isSplitSince(cursor);
    }

    /**
     * Returns whether the partition was split since the cursor. A snapshot must cover one unchanged
     * range.
     */
    private boolean isSplitSince(SnapshotCursor from) {
        return !from.isStart()
                && !replica.descriptorAt(from.state()).equals(replica.descriptorAt(viewed.state()));
    }

    boolean isReading() {
        return reading;
    }

    /** Returns whether {@link #readChanges} comes next, and not {@link #readRows}. */
    boolean hasChanges() {
        return !cursor.isStart() && cursor.lsn() < viewed.appliedLsn();
    }

    /**
     * Takes a newer view if the log has grown enough. Call it only after rows were read from the
     * current one.
     */
    void followLog() {
        if (!canContinue()) {
            return;
        }
        while (countedLsn < replica.storage().appliedLsn()) {
            grownBytes += replica.group().entry(++countedLsn).sizeBytes();
        }
        if (grownBytes >= (long) CHUNKS_PER_VIEW * chunkBytes) {
            views.close(view);
            view = views.open();
            viewed = view.position(replica.id());
            countedLsn = viewed.appliedLsn();
            grownBytes = 0;
        }
    }

    Chunk readChanges() {
        SnapshotCursor from = cursor;
        List<RangeDelete> deletes = new ArrayList<>();
        List<StoreWrite> writes = new ArrayList<>();
        long toLsn = Math.min(viewed.appliedLsn(), from.lsn() + ENTRIES_PER_CHUNK_MAX);
        long bytes = 0;
        while (cursor.lsn() < toLsn && bytes < chunkBytes) {
            StoreBatch batch =
                    replay.batchOf(replica.group().entry(cursor.lsn() + 1), cursor.state());
            if (!batch.rangeDeletes().isEmpty() && !writes.isEmpty()) {
                break; // Ranges are deleted before all writes of a chunk.
            }
            for (RangeDelete delete : batch.rangeDeletes()) {
                delete.range().below(from.key()).map(RangeDelete::new).ifPresent(deletes::add);
            }
            for (StoreWrite write : batch.writes()) {
                if (Arrays.compareUnsigned(write.key(), from.key()) < 0) {
                    writes.add(write);
                    bytes += write.sizeBytes();
                }
            }
            cursor = new SnapshotCursor(from.key(), batch.appliedLsn(), batch.state());
        }
        return new Chunk(from, cursor, deletes, writes);
    }

    /**
     * Reads the next rows. Neither completion runs after {@link #end}.
     *
     * @param fullBytes the size at which a chunk is full
     */
    void readRows(int fullBytes, Consumer<Chunk> then, Runnable damaged) {
        Deque<StoreRange> left = new ArrayDeque<>();
        for (StoreRange range : StoreKey.allOf(replica.descriptorAt(viewed.state()))) {
            range.notBelow(cursor.key()).ifPresent(left::add);
        }
        reading = true;
        new ChunkReader(left, fullBytes, then, damaged).readNext();
    }

    /** Collects from one range after the other until the chunk is full. */
    private final class ChunkReader implements Collector {
        private final Deque<StoreRange> left;
        private final int fullBytes;
        private final Consumer<Chunk> then;
        private final Runnable damaged;
        private final List<StoreWrite> rows = new ArrayList<>();
        private long bytes;

        ChunkReader(Deque<StoreRange> left, int fullBytes, Consumer<Chunk> then, Runnable damaged) {
            this.left = left;
            this.fullBytes = fullBytes;
            this.then = then;
            this.damaged = damaged;
        }

        @Override
        public boolean collect(byte[] key, byte[] value) {
            rows.add(new StoreWrite.Put(key, value));
            bytes += key.length + value.length;
            return bytes < fullBytes;
        }

        void readNext() {
            boolean isFull = bytes >= fullBytes;
            if (!ended && !isFull && !left.isEmpty()) {
                view.scan(
                        new ShardPort.StoreScan(left.remove(), true, this),
                        this::readNext,
                        this::onDamage);
            } else if (ended || isFull) {
                deliverIfWanted(false);
            } else {
                // The receiver will count as a store of entries that its own spool never gets.
                replica.storage().afterSpoolFlush(() -> deliverIfWanted(true));
            }
        }

        private void deliverIfWanted(boolean isLast) {
            if (isStillWanted()) {
                deliver(isLast ? ABOVE_ALL_KEYS : StoreRange.after(rows.getLast().key()));
            }
        }

        private void deliver(byte[] toKey) {
            SnapshotCursor from = cursor;
            cursor = new SnapshotCursor(toKey, viewed.appliedLsn(), viewed.state());
            then.accept(new Chunk(from, cursor, List.of(), rows));
        }

        /** Delivers the rows before the damage, because the next leader may lack exactly these. */
        private void onDamage(String detail) {
            replica.storage().damaged(detail);
            if (!isStillWanted()) {
                return;
            }
            if (rows.isEmpty()) {
                damaged.run();
            } else {
                deliver(StoreRange.after(rows.getLast().key()));
            }
        }

        /** Ends the read, and returns whether its result is still wanted. */
        private boolean isStillWanted() {
            reading = false;
            if (ended) {
                views.close(view);
            }
            return !ended;
        }
    }

    /** Closes the view, at once or when the read in flight is done. */
    void end() {
        ended = true;
        if (!reading) {
            views.close(view);
        }
    }
}
