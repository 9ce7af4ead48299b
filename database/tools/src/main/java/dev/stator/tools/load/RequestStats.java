package dev.stator.tools.load;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The counts and latencies of requests. Latencies cover correct responses, and unanswered requests
 * with the time that they waited. Error responses are only counted, by type. Owned by one thread at
 * a time.
 */
public final class RequestStats {
    private static final long LATENCY_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);
    private static final int DIGITS = 3;

    private final Map<Operation, Histogram> latencies = new EnumMap<>(Operation.class);
    private final Map<String, Long> errors = new TreeMap<>();
    private long successes;
    private long elapsedNanos;

    /** Records a correct response. */
    public void success(Operation operation, long latencyNanos) {
        successes++;
        record(operation, latencyNanos);
    }

    /** Records an error response or a broken connection. */
    public void error(String type) {
        errors.merge(type, 1L, Long::sum);
    }

    /** Records a request that was given up after that time. */
    void unanswered(Operation operation, String type, long latencyNanos) {
        error(type);
        record(operation, latencyNanos);
    }

    private void record(Operation operation, long latencyNanos) {
        long micros = TimeUnit.NANOSECONDS.toMicros(latencyNanos);
        latencies
                .computeIfAbsent(operation, each -> emptyHistogram())
                .recordValue(Math.clamp(micros, 0, LATENCY_MICROS_MAX));
    }

    private static Histogram emptyHistogram() {
        return new Histogram(LATENCY_MICROS_MAX, DIGITS);
    }

    /** Sets the time from the first request to the last answer. */
    public void elapsed(long nanos) {
        elapsedNanos = nanos;
    }

    /** Adds another thread's statistics for the same interval. */
    public void addConcurrent(RequestStats other) {
        add(other);
        elapsedNanos = Math.max(elapsedNanos, other.elapsedNanos);
    }

    /** Adds the statistics of a later interval. */
    public void addLater(RequestStats other) {
        add(other);
        elapsedNanos += other.elapsedNanos;
    }

    private void add(RequestStats other) {
        successes += other.successes;
        other.errors.forEach((type, count) -> errors.merge(type, count, Long::sum));
        other.latencies.forEach((operation, histogram) ->
                latencies.computeIfAbsent(operation, each -> emptyHistogram()).add(histogram));
    }

    /** Returns the number of correct responses. */
    public long successes() {
        return successes;
    }

    /** The number of errors of each type, in the order of the types' names. */
    public Map<String, Long> errors() {
        return errors;
    }

    public long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the time from the first request to the last response. */
    public long elapsedNanos() {
        return elapsedNanos;
    }

    /** Returns the correct responses per second. */
    public double requestsPerSecond() {
        return elapsedNanos == 0
                ? 0
                : successes / (elapsedNanos / (double) TimeUnit.SECONDS.toNanos(1));
    }

    /** Latencies of each operation, in microseconds. */
    public Map<Operation, Histogram> latencyMicrosByOperation() {
        return latencies;
    }

    /** Latencies of all operations, in microseconds. */
    public Histogram latencyMicros() {
        Histogram all = emptyHistogram();
        latencies.values().forEach(all::add);
        return all;
    }
}
