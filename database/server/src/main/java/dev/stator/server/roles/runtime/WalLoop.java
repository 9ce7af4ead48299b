package dev.stator.server.roles.runtime;

import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.speed.MeanTime;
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
 * The thread that writes a node's WAL, with group commit. It writes all records that the shards
 * have appended, syncs once, and only then reports to each shard how many of its records are
 * durable. The next batch gathers during the sync, so the rate of writes does not depend on the
 * rate of syncs.
 *
 * <p>This thread also encodes the records, which are immutable. Each node has its own WAL thread,
 * while the shards of several nodes may share one thread.
 */
public final class WalLoop implements RecordLog {
    /**
     * Groups are asked for checkpoints once the WAL has this many segments beyond twice the size of
     * their logs. With less slack they would rewrite the same entries again and again.
     */
    private static final int SEGMENTS_BEFORE_CHECKPOINTS = 4;

    /**
     * The number of syncs between checks for segments to delete. Each new segment also triggers a
     * check.
     */
    private static final int SYNCS_BETWEEN_RECLAIMS = 256;

    /**
     * The largest encoding buffer that is reused. Most checkpoints fit, which matters because
     * touching new memory costs each of them 10 ms or more.
     */
    private static final int ENCODING_BYTES_KEPT = 4 << 20;

    /**
     * How long the log waits for a next batch to carry the last sync point. Under load that batch
     * comes within a fraction of a millisecond, and a separate write costs as much as a small
     * batch.
     */
    private static final long SYNC_POINT_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long NOT_REQUESTED = -1;

    /** A larger batch counts as several syncs, so that a busy disk does not seem slow. */
    private static final double TIMED_SYNC_BYTES = 256 << 10;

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
    private final MeanTime syncs = new MeanTime();

    /** When the sync in progress began; zero without one. */
    private volatile long syncBeganNanos;

    private volatile boolean isSyncWanted;

    /** The disk's free bytes at the pending request to shrink. */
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

    @Override
    public long takeSyncNanos() {
        long beganNanos = syncBeganNanos;
        long meanNanos = syncs.takeNanos();
        if (beganNanos != 0) {
            return Math.max(meanNanos, System.nanoTime() - beganNanos);
        }
        if (meanNanos == 0) {
            isSyncWanted = true;
            parking.wake();
        }
        return meanNanos;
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
                if (batch.isEmpty() && isSyncWanted) {
                    wal.appendNothing();
                    write(batch);
                } else if (batch.isEmpty()) {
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

    /** Parks until there is work. If none comes soon, it first writes the sync point. */
    private void idle() throws IOException {
        parking.park(this::hasNothingToDo, SYNC_POINT_AFTER_NANOS);
        if (hasNothingToDo()) {
            wal.writeSyncPoint();
            parking.park(this::hasNothingToDo, Long.MAX_VALUE);
        }
    }

    private boolean hasNothingToDo() {
        return appends.isEmpty()
                && !closed
                && !isSyncWanted
                && shrinkWithinBytes.get() == NOT_REQUESTED;
    }

    private void write(List<Append> batch) throws IOException {
        boolean[] touched = new boolean[recordsSynced.length];
        for (Append append : batch) {
            append(append.group(), append.record());
            recordsSynced[append.shard()]++;
            touched[append.shard()] = true;
        }
        sync();
        for (int shard = 0; shard < touched.length; shard++) {
            if (touched[shard]) {
                listener.synced(shard, recordsSynced[shard]);
            }
        }
        reclaim();
    }

    private void sync() throws IOException {
        isSyncWanted = false;
        double count = Math.max(1, wal.unsyncedBytes() / TIMED_SYNC_BYTES);
        long beganNanos = System.nanoTime();
        syncBeganNanos = beganNanos;
        wal.sync();
        syncs.add((long) ((System.nanoTime() - beganNanos) / count));
        syncBeganNanos = 0;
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
     * Deletes the segments that no group needs. If the WAL is still long, it requests checkpoints
     * from the groups that pin the oldest segment. They decide when to write them.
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

    /**
     * Frees disk space. It requests checkpoints only if they fit on the disk and free more than
     * they take.
     */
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
