package dev.stator.protocol.admission;

import dev.stator.replication.Invariants;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which sub-queue is served next, so that all ready ones get an equal share of the cost. It
 * is start-time fair queueing (Goyal, Vin and Cheng, 1996), with costs that are charged whenever
 * they become known.
 *
 * <p>A sub-queue's <i>virtual time</i> is the cost that it was charged, and the ready one with the
 * lowest is next. One that becomes ready starts no earlier than the virtual time that was last
 * served. So it earns no credit while it is idle, and has no debt for what it used while it was
 * alone.
 *
 * @param <T> holds the items of a sub-queue. The owner bounds the number of sub-queues
 */
public final class FairQueue<T> {
    /** The sub-queues that were ready when they were last checked. */
    private final PriorityQueue<SubQueue> listed = new PriorityQueue<>(this::compare);

    private long servedTime;
    private long turns;

    /** The scheduling state of one account. */
    public final class SubQueue {
        private final T source;
        private final int costFactor;
        private long virtualTime = servedTime;
        private boolean isReady;
        private boolean isListed;

        /** The sort key in the heap. After a charge it may be too low, but never too high. */
        private long listedTime;

        private long listedTurn;

        private SubQueue(T source, int costFactor) {
            this.source = source;
            this.costFactor = costFactor;
        }

        /** Sets whether the sub-queue has an item that can be served. */
        public void setReady(boolean ready) {
            isReady = ready;
            list();
        }

        /** Charges the sub-queue for an item that was served, at any time after that. */
        public void charge(long cost) {
            Invariants.check(cost >= 0, "a negative cost");
            virtualTime += cost * costFactor;
        }

        private void list() {
            if (isReady && !isListed) {
                // Virtual times may wrap around, so only their differences count.
                virtualTime = virtualTime - servedTime < 0 ? servedTime : virtualTime;
                listedTime = virtualTime;
                listedTurn = turns++;
                isListed = true;
                listed.add(this);
            }
        }
    }

    /**
     * @param costFactor multiplies the sub-queue's costs: 16 gives it a sixteenth of a share
     */
    public SubQueue newSubQueue(T source, int costFactor) {
        return new SubQueue(source, costFactor);
    }

    private int compare(SubQueue one, SubQueue other) {
        int byTime = Long.signum(one.listedTime - other.listedTime);
        return byTime != 0 ? byTime : Long.compare(one.listedTurn, other.listedTurn);
    }

    /** Whether {@link #next} may return a source. It is false after a call that returned none. */
    public boolean mayHaveNext() {
        return !listed.isEmpty();
    }

    /**
     * Returns the source of the next sub-queue, or null if none is ready. The caller must mark that
     * sub-queue as ready again.
     */
    public @Nullable T next() {
        for (SubQueue queue = listed.poll(); queue != null; queue = listed.poll()) {
            queue.isListed = false;
            if (queue.isReady && (queue.listedTime == queue.virtualTime || listed.isEmpty())) {
                servedTime = queue.virtualTime;
                queue.isReady = false;
                return queue.source;
            }
            queue.list();
        }
        return null;
    }
}
