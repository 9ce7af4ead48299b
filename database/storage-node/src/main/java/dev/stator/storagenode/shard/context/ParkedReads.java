package dev.stator.storagenode.shard.context;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the reads that wait at a shard's leaders for the next record of a stream. It wakes no
 * replica, and ends the waits of all replicas together, so that idle readers cost few events.
 */
public final class ParkedReads {
    /** At the bound a read is answered without waiting. */
    static final int READS_MAX = 16_384;

    /** A wait ends up to this much after its time. */
    static final long CHECK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The reads of one replica. */
    public interface ReplicaReads {
        /** Answers the reads whose time is over. */
        void expire(long nowNanos);

        /** Answers the reads that no longer need to wait. */
        void recheck();

        boolean isEmpty();
    }

    private final SequencedSet<ReplicaReads> replicas = new LinkedHashSet<>();
    private final SequencedSet<ReplicaReads> changed = new LinkedHashSet<>();
    private int reads;
    private long checkedNanos;

    ParkedReads(long nowNanos) {
        checkedNanos = nowNanos;
    }

    /** Counts a new waiting read. Returns false at the bound. */
    public boolean add(ReplicaReads replica) {
        if (reads == READS_MAX) {
            return false;
        }
        reads++;
        replicas.add(replica);
        return true;
    }

    /** Notes that a read has stopped waiting. */
    public void answered() {
        reads--;
    }

    /**
     * Schedules a recheck of the reads after the current events, so that one page has all their
     * records.
     */
    public void changed(ReplicaReads replica) {
        changed.add(replica);
    }

    public void flush() {
        while (!changed.isEmpty()) {
            changed.removeFirst().recheck();
        }
    }

    public void onTick(long nowNanos) {
        if (idleNanos(nowNanos) > 0) {
            return;
        }
        checkedNanos = nowNanos;
        replicas.forEach(replica -> replica.expire(nowNanos));
        replicas.removeIf(ReplicaReads::isEmpty);
    }

    /** Returns the time until the next tick is needed. */
    public long idleNanos(long nowNanos) {
        return replicas.isEmpty() ? Long.MAX_VALUE : checkedNanos + CHECK_EVERY_NANOS - nowNanos;
    }
}
