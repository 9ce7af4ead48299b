package dev.stator.server.startup.launch;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** A started server. Any thread may call it. */
public interface RunningServer extends AutoCloseable {

    /** Returns the address for clients, with the actual port if the configured one is 0. */
    InetSocketAddress httpAddress();

    /** Returns the address of the metrics endpoint, if there is one. */
    Optional<InetSocketAddress> metricsAddress();

    /** Returns the start's warnings for the operator, one line each. */
    default List<String> warnings() {
        return List.of();
    }

    /**
     * Waits until the server has stopped.
     *
     * @return the reason in one line, if it stopped by itself; empty after {@link #close}
     */
    Optional<String> awaitStop() throws InterruptedException;

    /**
     * Stops the server cleanly, and returns when it has stopped. A second call also waits for that,
     * because the process ends when its last shutdown hook returns.
     */
    @Override
    void close();
}
