package dev.stator.tools.gameday;

import dev.stator.model.plot.Plot;
import dev.stator.model.plot.Plot.Pen;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Extra clients that a fault starts. They do not back off. */
final class Flood implements AutoCloseable {
    private static final class Second {
        private long offered;
        private long served;
    }

    /** One attempt; an IOException means that it was not served. */
    interface FloodAttempt {
        void run() throws IOException, InterruptedException;
    }

    private final Timeline timeline;
    private final PeriodicTasks clients = new PeriodicTasks();

    /** The counts of attempts, by the second in which they ended. */
    private final NavigableMap<Long, Second> seconds = new TreeMap<>();

    Flood(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Starts more clients, which each repeat an attempt. */
    void add(int count, long periodMillis, FloodAttempt attempt) {
        for (int i = 0; i < count; i++) {
            clients.start(
                    periodMillis,
                    () -> {
                        try {
                            attempt.run();
                            count(true);
                        } catch (IOException e) {
                            count(false);
                        }
                    });
        }
    }

    int clients() {
        return clients.count();
    }

    private synchronized void count(boolean isServed) {
        Second second = seconds.computeIfAbsent(timeline.nowMillis() / 1_000, _ -> new Second());
        second.offered++;
        second.served += isServed ? 1 : 0;
    }

    /** Counts the attempts from the start of one second to that of a later one. */
    synchronized long offered(long fromSecond, long toSecond) {
        return seconds.subMap(fromSecond, toSecond).values().stream()
                .mapToLong(second -> second.offered)
                .sum();
    }

    synchronized long served(long fromSecond, long toSecond) {
        return seconds.subMap(fromSecond, toSecond).values().stream()
                .mapToLong(second -> second.served)
                .sum();
    }

    /**
     * @param endMillis when the scenario ended
     */
    Plot plot(String title, long endMillis) {
        long end = endMillis / 1_000;
        return new Plot(title, "attempts a second")
                .line(
                        "offered",
                        Pen.OFFERED,
                        LongStream.range(0, end)
                                .mapToDouble(it -> (double) offered(it, it + 1))
                                .toArray())
                .line(
                        "served",
                        Pen.SERVED,
                        LongStream.range(0, end)
                                .mapToDouble(it -> (double) served(it, it + 1))
                                .toArray());
    }

    /** Stops the clients, and waits for the attempts in flight. */
    @Override
    public void close() {
        clients.close();
    }
}
