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
    private final PriorityQueue<Flow> listed = new PriorityQueue<>(this::compare);

    private long servedPosition;
    private long turns;

    /** The place of one account in the queue. */
    public final class Flow {
        private final T source;
        private final int costFactor;
        private long position = servedPosition;
        private boolean isReady;
        private boolean isListed;

        /** Its place among the listed flows. A charge leaves it too early, never too late. */
        private long listedPosition;

        private long listedTurn;

        private Flow(T source, int costFactor) {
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
            position += cost * costFactor;
        }

        private void list() {
            if (isReady && !isListed) {
                // Positions may wrap around, so only their differences count.
                position = position - servedPosition < 0 ? servedPosition : position;
                listedPosition = position;
                listedTurn = turns++;
                isListed = true;
                listed.add(this);
            }
        }
    }

    /**
     * @param costFactor multiplies the flow's costs: 16 gives it a sixteenth of a share
     */
    public Flow newFlow(T source, int costFactor) {
        return new Flow(source, costFactor);
    }

    private int compare(Flow one, Flow other) {
        int byPosition = Long.signum(one.listedPosition - other.listedPosition);
        return byPosition != 0 ? byPosition : Long.compare(one.listedTurn, other.listedTurn);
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
        for (Flow flow = listed.poll(); flow != null; flow = listed.poll()) {
            flow.isListed = false;
            if (flow.isReady && (flow.listedPosition == flow.position || listed.isEmpty())) {
                servedPosition = flow.position;
                flow.isReady = false;
                return flow.source;
            }
            flow.list();
        }
        return null;
    }
}
