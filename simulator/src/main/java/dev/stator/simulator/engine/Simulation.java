package dev.stator.simulator.engine;

import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The event loop of one history. Events run in the order of their times, and ties in the order of
 * scheduling. Everything in a simulated cluster happens in an event, and all randomness comes from
 * one seed. So the same seed gives the same history.
 *
 * <p>Times are nanoseconds since the start, by a clock that no node can read. Nodes have their own
 * clocks ({@link NodeClock}). Only one thread may use this class at a time.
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

    /** Counts a rare event. */
    public void happened(RareEvent event) {
        events.happened(event);
    }

    public EventCounts events() {
        return events;
    }

    /** Returns an independent random stream, so that one part's draws do not change another's. */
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

    /**
     * Runs until the condition holds or the time is up. The condition is polled ten times a second.
     */
    public void runUntil(BooleanSupplier reached, long nanosMax) {
        runUntil(reached, nanosMax, STEP_NANOS);
    }

    public void runUntil(BooleanSupplier reached, long nanosMax, long stepNanos) {
        long end = nowNanos + nanosMax;
        while (!stopped && !reached.getAsBoolean() && nowNanos < end) {
            runFor(stepNanos);
        }
    }

    public void runFor(long nanos) {
        runUntil(nowNanos + nanos);
    }

    /** Ends the history after the present event. */
    public void stop() {
        stopped = true;
    }

    public boolean stopped() {
        return stopped;
    }

    public long eventsRun() {
        return eventsRun;
    }

    /** Adds a line to the trace, at the present time. */
    public void note(String line) {
        trace.line(nowNanos, line);
    }
}
