package dev.stator.server.roles.runtime;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.metering.MeterBook;
import dev.stator.router.metering.Reading;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds what the routers and the shards of a process have counted for tables. Any thread may use
 * it. A router hands its readings over once a second, and when they are asked for, so no request
 * takes the lock.
 */
public final class ProcessMeter {
    /** A router that takes longer is left out with what it has counted in the last second. */
    private static final long PATIENCE_MILLIS = 500;

    /**
     * Beyond this, the table whose items have not expired for the longest time starts from zero.
     */
    private static final int EXPIRING_TABLES_MAX = 10_000;

    private final long process = ThreadLocalRandom.current().nextLong();
    private final Collection<RouterRunner> routers;
    private final MeterBook book;
    private final SequencedMap<TableId, Long> expired = new LinkedHashMap<>();

    /**
     * @param routers a view of those that there are
     * @param historyBytes bounds the histories of all tables
     */
    public ProcessMeter(Collection<RouterRunner> routers, long historyBytes) {
        this.routers = routers;
        this.book = new MeterBook(historyBytes);
    }

    public void add(List<Reading> readings) {
        synchronized (book) {
            book.add(readings, System.currentTimeMillis());
        }
    }

    /**
     * Returns the counts since the start. It waits for the routers, so none of them may call it.
     */
    public List<Reading> totals() {
        handedOver().join();
        synchronized (book) {
            return book.totals();
        }
    }

    /** Answers a router on another thread, since the sums of many tables take some time. */
    @SuppressWarnings("FutureReturnValueIgnored") // A reply that fails is one that does not come.
    void describe(AdminRequest.DescribeConsumption asked, Consumer<AdminResponse> reply) {
        handedOver().thenRunAsync(() -> reply.accept(recent(asked)));
    }

    /** Returns the counts of the last seconds, as far as the routers have handed them over. */
    public AdminResponse.Consumed recent(AdminRequest.DescribeConsumption asked) {
        synchronized (book) {
            return book.recent(asked, process, System.currentTimeMillis());
        }
    }

    /**
     * Answers with the history of a table on another thread, since others may hold the lock for
     * long.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // A reply that fails is one that does not come.
    public void describe(
            MonitorCall.DescribeTableMetrics asked,
            long uptimeSeconds,
            Consumer<AdminResponse> reply) {
        handedOver().thenRunAsync(() -> reply.accept(history(asked, uptimeSeconds)));
    }

    private AdminResponse.TableMetrics history(
            MonitorCall.DescribeTableMetrics asked, long uptimeSeconds) {
        synchronized (book) {
            return new AdminResponse.TableMetrics(
                    uptimeSeconds, book.isFull(), book.history(asked, System.currentTimeMillis()));
        }
    }

    private CompletableFuture<Void> handedOver() {
        return CompletableFuture.allOf(
                        routers.stream()
                                .map(RouterRunner::handOver)
                                .toArray(CompletableFuture<?>[]::new))
                .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null);
    }

    public void itemExpired(TableId table) {
        synchronized (expired) {
            expired.putLast(table, expired.getOrDefault(table, 0L) + 1);
            if (expired.size() > EXPIRING_TABLES_MAX) {
                expired.pollFirstEntry();
            }
        }
    }

    /** Returns the items of a table that leaders in this process have deleted for their time. */
    public long expiredItems(TableId table) {
        synchronized (expired) {
            return expired.getOrDefault(table, 0L);
        }
    }

    /** Returns the tables of which this process has deleted expired items. */
    public List<TableId> expiringTables() {
        synchronized (expired) {
            return List.copyOf(expired.keySet());
        }
    }
}
