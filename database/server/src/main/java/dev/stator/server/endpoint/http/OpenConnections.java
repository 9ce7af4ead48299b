package dev.stator.server.endpoint.http;

import dev.stator.protocol.admission.FairShares;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the open connections, and shares them fairly between accounts. A connection belongs to the
 * account that last used it. Any thread may call it.
 *
 * <p>The account of a new connection is unknown. So at the bound it is still accepted, and the
 * oldest connection of the account that has the most is evicted. All connections without a verified
 * request count as one account.
 *
 * <p>An evicted connection may finish its requests, in the reserve of {@link FairShares}. Once half
 * of the reserve is used, the connection that was evicted first is closed by force. A new
 * connection is refused only if the event loops do not keep up with that.
 */
final class OpenConnections {
    private final FairShares shares;

    /** The connections that are not evicted; the oldest of an account come first. */
    private final Map<Long, SequencedSet<HttpConnection>> byAccount = new HashMap<>();

    private final Map<HttpConnection, Long> accounts = new HashMap<>();

    /**
     * The evicted connections that are still open and were not closed by force, the earliest first.
     */
    private final SequencedSet<HttpConnection> draining = new LinkedHashSet<>();

    private int open;

    OpenConnections(int max) {
        this.shares = new FairShares(max);
    }

    /**
     * Adds a connection, and evicts another if necessary. Returns false if the reserve is
     * exhausted.
     */
    synchronized boolean tryOpen(HttpConnection connection) {
        if (open >= shares.withReserve()) {
            return false;
        }
        if (accounts.size() >= shares.bound()) {
            HttpConnection evicted =
                    Collections.max(byAccount.values(), Comparator.comparingInt(SequencedSet::size))
                            .getFirst();
            untrack(evicted);
            draining.add(evicted);
            evicted.runInLoop(evicted::evict);
            if (draining.size() * 2L > shares.withReserve() - shares.bound()) {
                HttpConnection slow = draining.removeFirst();
                slow.runInLoop(slow::close);
            }
        }
        open++;
        track(connection, RequestSender.UNKNOWN);
        return true;
    }

    /** Assigns the connection to the account whose signature was verified on it. */
    synchronized void usedBy(HttpConnection connection, long account) {
        if (untrack(connection)) {
            track(connection, account);
        }
    }

    private void track(HttpConnection connection, long account) {
        accounts.put(connection, account);
        byAccount.computeIfAbsent(account, _ -> new LinkedHashSet<>()).add(connection);
    }

    /** Returns false if the connection was evicted before. */
    private boolean untrack(HttpConnection connection) {
        Long account = accounts.remove(connection);
        if (account != null) {
            byAccount.computeIfPresent(
                    account,
                    (_, connections) -> {
                        connections.remove(connection);
                        return connections.isEmpty() ? null : connections;
                    });
        }
        return account != null;
    }

    synchronized void close(HttpConnection connection) {
        untrack(connection);
        draining.remove(connection);
        open--;
        if (open == 0) {
            notifyAll();
        }
    }

    synchronized int open() {
        return open;
    }

    /** Waits until all connections are closed. Returns false on a timeout. */
    synchronized boolean awaitNone(long nanos) throws InterruptedException {
        long endNanos = System.nanoTime() + nanos;
        while (open > 0) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return true;
    }

    @Override
    public String toString() {
        return open() + " of " + shares.bound() + " connections";
    }
}
