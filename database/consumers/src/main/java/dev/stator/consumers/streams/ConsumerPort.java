package dev.stator.consumers.streams;

import dev.stator.router.consumertable.RequestPort;

/** What the consumer needs of its process, besides requests and functions. */
public interface ConsumerPort {
    /** Reads a clock that does not go back, and that runs on while the process stands still. */
    long nowNanos();

    long wallMillis();

    /** Runs the task later, by the consumer's owner thread. */
    void after(long delayNanos, Runnable task);

    /** Returns a way to the router for a caller who speaks to this region, as ARNs name it. */
    RequestPort requestsIn(String region);

    /** Returns the feature level that is in force. */
    int featureLevel();

    /** Logs that records were given up or trimmed. */
    void warn(String message);
}
