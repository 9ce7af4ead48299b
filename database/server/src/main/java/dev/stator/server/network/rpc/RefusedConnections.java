package dev.stator.server.network.rpc;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts connections whose other end did not authenticate as a node of the cluster. It logs only
 * some of them, so that outsiders cannot fill the disk. Any thread may use it.
 */
final class RefusedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedConnections.class);
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The most distinct lines in a period. The next logged line has the number of suppressed ones.
     */
    static final int LINES_MAX = 10;

    private final LongSupplier nanoClock;
    private final AtomicLong count = new AtomicLong();
    private long periodStart;
    private final Set<String> logged = new HashSet<>();
    private long suppressed;

    RefusedConnections() {
        this(System::nanoTime);
    }

    RefusedConnections(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.periodStart = nanoClock.getAsLong();
    }

    /** Counts and logs a refused connection. */
    void add(SocketAddress other, String reason) {
        count();
        log(other, reason);
    }

    /** Counts a refused connection without logging it. */
    void count() {
        count.incrementAndGet();
    }

    void log(SocketAddress other, String reason) {
        String line = line(other, reason);
        if (!line.isEmpty()) {
            LOG.warn("{}", line);
        }
    }

    /** Returns the line to log, or an empty string if it is suppressed. */
    synchronized String line(SocketAddress other, String reason) {
        long now = nanoClock.getAsLong();
        if (now - periodStart >= PERIOD_NANOS) {
            periodStart = now;
            logged.clear();
        }
        String host =
                other instanceof InetSocketAddress inet
                        ? inet.getHostString()
                        : String.valueOf(other);
        String line = "no connection with " + host + ": " + reason;
        if (logged.size() == LINES_MAX || !logged.add(line)) {
            suppressed++;
            return "";
        }
        String others =
                suppressed == 0 ? "" : " (" + suppressed + " more since the last such line)";
        suppressed = 0;
        return line + others;
    }

    long total() {
        return count.get();
    }
}
