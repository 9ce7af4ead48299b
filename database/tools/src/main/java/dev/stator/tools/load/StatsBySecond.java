package dev.stator.tools.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The statistics of a load, for each second in which requests were due. The load goes on until
 * {@link #end}. Any thread may use it.
 */
public final class StatsBySecond {
    private final long startNanos = System.nanoTime();
    private final List<RequestStats> seconds = new ArrayList<>();
    private volatile boolean hasEnded;

    /** Returns the number of the present second, from 0. */
    public int second() {
        return secondOf(System.nanoTime());
    }

    private int secondOf(long nanos) {
        return (int) TimeUnit.NANOSECONDS.toSeconds(Math.max(0, nanos - startNanos));
    }

    public void end() {
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Records a request that was due at this value of {@link System#nanoTime}. */
    synchronized void record(long dueNanos, Consumer<RequestStats> outcome) {
        int second = secondOf(dueNanos);
        while (seconds.size() <= second) {
            seconds.add(new RequestStats());
        }
        outcome.accept(seconds.get(second));
    }

    /** Returns the requests that were due from the first second to before the second. */
    public synchronized RequestStats between(int from, int to) {
        RequestStats all = new RequestStats();
        seconds.subList(Math.min(from, seconds.size()), Math.min(to, seconds.size()))
                .forEach(all::addLater);
        return all;
    }
}
