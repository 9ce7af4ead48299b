package dev.stator.server.network.outbound;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A pool of idle connections, bounded in number and age. The newest connection of a server is used
 * first, so those that the load does not need expire. Any thread may use it.
 *
 * @param <K> names a server; the connections of equal keys are interchangeable
 */
public final class IdleConnections<K> implements AutoCloseable {
    private final int connectionsMax;
    private final long idleNanosMax;
    private final Optional<ScheduledExecutorService> timer;

    /** The oldest comes first. */
    private final List<Idle<K>> idle = new ArrayList<>();

    private @Nullable ScheduledFuture<?> nextExpiry;
    private boolean isClosed;

    private record Idle<K>(K server, ClientConnection connection, long sinceNanos) {}

    /**
     * @param connectionsMax the limit for all servers together
     * @param timer closes a connection when it expires; without one, the next {@link #take} does
     */
    public IdleConnections(
            int connectionsMax, Duration idleMax, Optional<ScheduledExecutorService> timer) {
        this.connectionsMax = connectionsMax;
        this.idleNanosMax = idleMax.toNanos();
        this.timer = timer;
    }

    /**
     * Removes an idle connection from the pool. The caller owns it until it closes it or gives it
     * back.
     */
    public synchronized Optional<ClientConnection> take(K server) {
        closeExpired();
        for (int i = idle.size() - 1; i >= 0; i--) {
            if (idle.get(i).server.equals(server)) {
                return Optional.of(idle.remove(i).connection);
            }
        }
        return Optional.empty();
    }

    /**
     * Takes over a connection whose call has ended. If there are too many, the oldest is closed.
     */
    public synchronized void keep(K server, ClientConnection connection) {
        idle.add(new Idle<>(server, connection, System.nanoTime()));
        if (idle.size() > connectionsMax || isClosed) {
            idle.removeFirst().connection.close();
        }
        scheduleExpiry();
    }

    /** Closes the idle connections of one server. */
    public synchronized void closeAllOf(K server) {
        closeIf(each -> each.server.equals(server));
    }

    private void scheduleExpiry() {
        if (timer.isPresent() && nextExpiry == null && !idle.isEmpty()) {
            long leftNanos = idleNanosMax - (System.nanoTime() - idle.getFirst().sinceNanos);
            nextExpiry = timer.get().schedule(this::expire, leftNanos, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void expire() {
        nextExpiry = null;
        closeExpired();
        scheduleExpiry();
    }

    private void closeExpired() {
        long nowNanos = System.nanoTime();
        while (!idle.isEmpty() && nowNanos - idle.getFirst().sinceNanos >= idleNanosMax) {
            idle.removeFirst().connection.close();
        }
    }

    private void closeIf(Predicate<Idle<K>> which) {
        idle.stream().filter(which).forEach(each -> each.connection.close());
        idle.removeIf(which);
    }

    /** Closes all idle connections, and each that is given back later. */
    @Override
    public synchronized void close() {
        isClosed = true;
        closeIf(_ -> true);
        if (nextExpiry != null) {
            nextExpiry.cancel(false);
        }
    }
}
