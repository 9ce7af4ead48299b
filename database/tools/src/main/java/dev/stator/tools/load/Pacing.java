package dev.stator.tools.load;

import java.util.concurrent.TimeUnit;

/** When requests are due. Times are nanoseconds since the start of the slice. */
public sealed interface Pacing {
    /** When the request of that number is due, the first being 0. */
    long dueNanos(long number, long nowNanos);

    /**
     * Returns how many requests are due before that time, and at least those that were sent. It
     * counts by {@link #dueNanos}, since a formula of its own would round differently.
     */
    default long dueBefore(long nanos, long sent) {
        long count = sent;
        while (dueNanos(count, nanos) < nanos) {
            count++;
        }
        return count;
    }

    /** A connection sends its next request when it has the answer to the last one. */
    record ClosedLoop() implements Pacing {
        @Override
        public long dueNanos(long number, long nowNanos) {
            return nowNanos;
        }
    }

    /**
     * Requests arrive at a steady rate, whether or not the server keeps up. One that finds no
     * connection free waits, and its time counts from when it was due: a server that stalls for a
     * second delays all requests of that second, not only those that were in flight ("coordinated
     * omission").
     *
     * @param offset when the first request is due, as a part of the time between two
     */
    record OpenLoop(double requestsPerSecond, double offset) implements Pacing {
        public OpenLoop(double requestsPerSecond) {
            this(requestsPerSecond, 0);
        }

        /** Returns the part of one of several senders, which take turns. */
        OpenLoop share(int sender, int senders) {
            return new OpenLoop(requestsPerSecond / senders, (double) sender / senders);
        }

        @Override
        public long dueNanos(long number, long nowNanos) {
            return (long) ((number + offset) * (TimeUnit.SECONDS.toNanos(1) / requestsPerSecond));
        }
    }
}
