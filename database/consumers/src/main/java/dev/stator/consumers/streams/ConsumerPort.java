package dev.stator.consumers.streams;

import dev.stator.router.consumertable.RequestPort;

/** What the consumer needs of its process, besides requests and functions. */
public interface ConsumerPort {
    /** Reads a monotonic clock, which also advances while the process is suspended. */
    long nowNanos();

    long wallMillis();

    /** Runs the task later, on the consumer's owner thread. */
    void after(long delayNanos, Runnable task);

    /**
     * Returns a port to the router whose requests are addressed to this region, as ARNs name it.
     */
    RequestPort requestsIn(String region);

    /** Returns the feature level that is in force. */
    int featureLevel();

    /** Logs that records were given up or trimmed. */
    void warn(String message);
}
