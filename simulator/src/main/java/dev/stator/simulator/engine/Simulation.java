package dev.stator.simulator.engine;

import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The events of one history, in the order of their times and then of when they were planned. All
 * that happens in a simulated cluster happens in an event, and all randomness comes from the one
 * seed: the same seed makes the same history.
 *
 * <p>Times are nanoseconds since the start, of a clock that no node can read; nodes have clocks of
 * their own ({@link NodeClock}). One thread.
 */
public final class Simulation {
    private static final long STEP_NANOS = 100_000_000;

    private record ScheduledEvent(long atNanos, long order, Runnable action)
            implements Comparable<ScheduledEvent> {
        @Override
        public int compareTo(ScheduledEvent other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final SplittableRandom random;
    private final Trace trace;
    private final EventCounts events = new EventCounts();
    private final PriorityQueue<ScheduledEvent> queue = new PriorityQueue<>();
    private long nowNanos;
    private long order;
    private long eventsRun;
    private boolean stopped;

    public Simulation(long seed, Trace trace) {
        this.random = new SplittableRandom(seed);
        this.trace = trace;
    }

    public long nowNanos() {
        return nowNanos;
    }

    public Trace trace() {
        return trace;
    }

    /** Something rare has happened. */
    public void happened(RareEvent event) {
        events.happened(event);
    }

    public EventCounts events() {
        return events;
    }

    /** A stream of choices for one purpose, so that one part draws nothing out of another's. */
    public SplittableRandom split() {
        return random.split();
    }

    public void after(long delayNanos, Runnable action) {
        if (delayNanos < 0) {
            throw new IllegalArgumentException("an event in the past: " + delayNanos);
        }
        queue.add(new ScheduledEvent(nowNanos + delayNanos, order++, action));
    }

    /** Runs everything up to a time, or until {@link #stop}. */
    public void runUntil(long untilNanos) {
        while (!stopped && !queue.isEmpty() && queue.peek().atNanos() <= untilNanos) {
            ScheduledEvent next = queue.remove();
            nowNanos = next.atNanos();
            eventsRun++;
            next.action().run();
        }
        if (!stopped) {
            nowNanos = untilNanos;
        }
    }

    /** Runs until something holds, which is asked ten times a second; for so long at most. */
    public void runUntil(BooleanSupplier reached, long nanosMax) {
        long end = nowNanos + nanosMax;
        while (!stopped && !reached.getAsBoolean() && nowNanos < end) {
            runFor(STEP_NANOS);
        }
    }

    public void runFor(long nanos) {
        runUntil(nowNanos + nanos);
    }

    /** Ends the history after the present event: there is nothing more to learn. */
    public void stop() {
        stopped = true;
    }

    public boolean stopped() {
        return stopped;
    }

    public long eventsRun() {
        return eventsRun;
    }

    /** A line of the history, at the present time. */
    public void note(String line) {
        trace.line(nowNanos, line);
    }
}
