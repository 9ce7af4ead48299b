package dev.stator.core.triggers;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.IntSupplier;

/** Lets a bounded number of calls run at once. Those who wait get one call each, in turn. */
final class Turns {
    interface Taker {
        /**
         * Starts a call, and runs {@code ended} later.
         *
         * @return false if it has nothing to start
         */
        boolean takeTurn(Runnable ended);
    }

    private final SequencedSet<Taker> waiting = new LinkedHashSet<>();
    private final IntSupplier limit;
    private int running;
    private boolean isGranting;

    Turns(IntSupplier limit) {
        this.limit = limit;
    }

    /** Calls the taker, at once or later, until it has nothing to start. */
    void await(Taker taker) {
        waiting.add(taker);
        grant();
    }

    void leave(Taker taker) {
        waiting.remove(taker);
    }

    /** To be called when the limit may have risen. */
    void grant() {
        if (isGranting) {
            return;
        }
        isGranting = true;
        while (!waiting.isEmpty() && running < limit.getAsInt()) {
            Taker taker = waiting.removeFirst();
            if (taker.takeTurn(this::ended)) {
                running++;
                waiting.add(taker);
            }
        }
        isGranting = false;
    }

    boolean isIdle() {
        return running == 0;
    }

    private void ended() {
        running--;
        grant();
    }
}
