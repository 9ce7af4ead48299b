package dev.stator.server.roles.runtime;

import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.wal.SharedWal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The thread of a node's WAL. It takes whatever all shards have appended meanwhile, writes it,
 * syncs once, and tells each shard how far its records are durable: while one sync is under way the
 * next batch gathers, so that the rate of writes does not depend on the rate of syncs.
 *
 * <p>Records are encoded here rather than by the shards: they are immutable, and there is one such
 * thread for each node where shards of several nodes may share one.
 */
public final class WalLoop implements RecordLog {
    /**
     * Segments that are kept before groups are asked to write what they still need anew, besides
     * twice as many as that takes: else they would write it again and again.
     */
    private static final int SEGMENTS_BEFORE_CHECKPOINTS = 4;

    /** How often the log is looked at for what can go, in syncs; and at each new segment. */
    private static final int SYNCS_BETWEEN_RECLAIMS = 256;

    /**
     * Of the memory in which records are encoded: a larger one, for a long checkpoint, is let go.
     * Most checkpoints fit, since touching new memory takes 10 ms and more for each of them.
     */
    private static final int ENCODING_BYTES_KEPT = 4 << 20;

    /**
     * How long the log waits for a batch to take its last sync point along. Under load the next one
     * comes within a fraction of a millisecond, and a write of its own costs as much as a small
     * one.
     */
    private static final long SYNC_POINT_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long NOT_REQUESTED = -1;

    private record Append(int shard, GroupId group, ReplicaRecord record) {}

    private final SharedWal wal;
    private final Listener listener;
    private final Consumer<Throwable> onFailure;
    private final ConcurrentLinkedQueue<Append> appends = new ConcurrentLinkedQueue<>();
    private final Parking parking = new Parking();
    private final Thread thread;
    private final long[] recordsSynced;
    private BinaryWriter encoding = new BinaryWriter();
    private volatile boolean closed;
    private int syncsSinceReclaim;
    private int segmentsAtReclaim;

    /** What the disk had free when the log was asked to shrink. */
    private final AtomicLong shrinkWithinBytes = new AtomicLong(NOT_REQUESTED);

    public WalLoop(
            String name,
            SharedWal wal,
            int shards,
            Listener listener,
            Consumer<Throwable> onFailure) {
        this.wal = wal;
        this.listener = listener;
        this.onFailure = onFailure;
        this.recordsSynced = new long[shards];
        this.thread = new Thread(this::run, name);
        this.thread.setDaemon(true);
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void append(int shard, GroupId group, ReplicaRecord record) {
        appends.add(new Append(shard, group, record));
    }

    @Override
    public void write() {
        if (!appends.isEmpty()) {
            parking.wake();
        }
    }

    @Override
    public void shrink(long freeBytes) {
        shrinkWithinBytes.set(freeBytes);
        parking.wake();
    }

    private void run() {
        try {
            List<Append> batch = new ArrayList<>();
            while (!closed) {
                for (Append next = appends.poll(); next != null; next = appends.poll()) {
                    batch.add(next);
                }
                if (shrinkWithinBytes.get() != NOT_REQUESTED) {
                    shrinkWithin(shrinkWithinBytes.getAndSet(NOT_REQUESTED));
                }
                if (batch.isEmpty()) {
                    idle();
                } else {
                    write(batch);
                    batch.clear();
                }
            }
            wal.close();
        } catch (IOException e) {
            onFailure.accept(
                    new UncheckedIOException(
                            "the write-ahead log could not be written or synced ("
                                    + e.getMessage()
                                    + "): check the disk, then start the node again",
                            e));
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    /** Sleeps until there is more; where that is not soon, settles the log first. */
    private void idle() throws IOException {
        parking.park(this::hasNothingToDo, SYNC_POINT_AFTER_NANOS);
        if (hasNothingToDo()) {
            wal.writeSyncPoint();
            parking.park(this::hasNothingToDo, Long.MAX_VALUE);
        }
    }

    private boolean hasNothingToDo() {
        return appends.isEmpty() && !closed && shrinkWithinBytes.get() == NOT_REQUESTED;
    }

    private void write(List<Append> batch) throws IOException {
        boolean[] touched = new boolean[recordsSynced.length];
        for (Append append : batch) {
            append(append.group(), append.record());
            recordsSynced[append.shard()]++;
            touched[append.shard()] = true;
        }
        wal.sync();
        for (int shard = 0; shard < touched.length; shard++) {
            if (touched[shard]) {
                listener.synced(shard, recordsSynced[shard]);
            }
        }
        reclaim();
    }

    private void append(GroupId group, ReplicaRecord record) throws IOException {
        if (record instanceof ReplicaRecord.Forgotten) {
            wal.forget(group.value());
            return;
        }
        encoding.reset();
        ReplicaRecordCodec.write(encoding, record);
        wal.append(group.value(), record.isReset(), encoding.unsafeArray(), encoding.size());
        if (encoding.unsafeArray().length > ENCODING_BYTES_KEPT) {
            encoding = new BinaryWriter();
        }
    }

    /**
     * Deletes what no group needs; where the log has grown long, asks those that still need its
     * oldest part. When they answer is for them to say.
     */
    private void reclaim() throws IOException {
        boolean hasGrown = wal.segmentCount() > segmentsAtReclaim;
        if ((++syncsSinceReclaim < SYNCS_BETWEEN_RECLAIMS && !hasGrown)
                || wal.segmentCount() <= SEGMENTS_BEFORE_CHECKPOINTS) {
            return;
        }
        long needed = 2 * listener.logBytes() / wal.segmentBytes();
        syncsSinceReclaim = 0;
        wal.deleteReleasedSegments();
        segmentsAtReclaim = wal.segmentCount();
        if (wal.segmentCount() <= SEGMENTS_BEFORE_CHECKPOINTS + needed) {
            return;
        }
        for (long group : wal.groupsPinningOldest()) {
            listener.wantsCheckpoint(new GroupId(group));
            syncsSinceReclaim--; // The more groups are asked, the longer their answers take.
        }
    }

    /** Checkpoints are asked for only where they fit on the disk and free more than they take. */
    private void shrinkWithin(long freeBytes) throws IOException {
        wal.deleteReleasedSegments();
        wal.deleteSpareFiles();
        long checkpointBytes = 2 * listener.logBytes();
        if (checkpointBytes < freeBytes
                && wal.segmentCount() > 1 + checkpointBytes / wal.segmentBytes()) {
            wal.groupsPinningOldest()
                    .forEach(group -> listener.wantsCheckpoint(new GroupId(group)));
        }
    }

    @Override
    public void close() {
        boolean neverRan = !closed && thread.getState() == Thread.State.NEW;
        closed = true;
        parking.wake();
        if (neverRan) {
            run(); // Closes the files, and does nothing else.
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
