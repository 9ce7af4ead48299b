package dev.stator.protocol.admission;

import dev.stator.replication.Invariants;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which of several flows is served next, so that each flow that is ready gets an equal
 * share of the cost. It is start-time fair queueing (Goyal, Vin and Cheng, 1996), with costs that
 * are charged whenever they become known.
 *
 * <p>Each flow has a <i>position</i>: the cost that it was charged. The ready flow with the lowest
 * position is next. A flow that becomes ready goes on from the position at which the queue last
 * served. So it saves nothing up while it is idle, and it owes nothing for what it used while it
 * was alone.
 *
 * @param <T> what keeps the items of a flow. The queue's owner bounds the number of flows
 */
public final class FairQueue<T> {
    /** The flows that were ready when they were last looked at. */
    private final PriorityQueue<SubQueue> listed = new PriorityQueue<>(this::compare);

    private long servedTime;
    private long turns;

    /** The place of one account in the queue. */
    public final class SubQueue {
        private final T source;
        private final int costFactor;
        private long virtualTime = servedTime;
        private boolean isReady;
        private boolean isListed;

        /** Its place among the listed flows. A charge leaves it too early, never too late. */
        private long listedTime;

        private long listedTurn;

        private SubQueue(T source, int costFactor) {
            this.source = source;
            this.costFactor = costFactor;
        }

        /** Says whether the flow has an item that can be served. */
        public void setReady(boolean ready) {
            isReady = ready;
            list();
        }

        /** Charges the flow for an item that was served, at any time after that. */
        public void charge(long cost) {
            Invariants.check(cost >= 0, "a negative cost");
            virtualTime += cost * costFactor;
        }

        private void list() {
            if (isReady && !isListed) {
                // Positions may wrap around, so only their differences count.
                virtualTime = virtualTime - servedTime < 0 ? servedTime : virtualTime;
                listedTime = virtualTime;
                listedTurn = turns++;
                isListed = true;
                listed.add(this);
            }
        }
    }

    /**
     * @param costFactor multiplies the flow's costs: 16 gives it a sixteenth of a share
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
     * Returns the source of the flow whose turn it is, or null if no flow is ready. That flow is
     * not ready again until it says so.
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
