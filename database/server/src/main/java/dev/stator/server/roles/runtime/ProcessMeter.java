package dev.stator.server.roles.runtime;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.metering.MeterReading;
import dev.stator.router.metering.MeterRegistry;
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
 * it. A router publishes its readings once a second, and on demand, so no request takes the lock.
 */
public final class ProcessMeter {
    /**
     * How long a query waits for the routers. A slower router's counts of the last second are
     * omitted.
     */
    private static final long TIMEOUT_MILLIS = 500;

    /**
     * The most tables with a count of expired items. Beyond it, the least recently updated count is
     * dropped.
     */
    private static final int EXPIRING_TABLES_MAX = 10_000;

    private final long process = ThreadLocalRandom.current().nextLong();
    private final Collection<RouterRunner> routers;
    private final MeterRegistry registry;
    private final SequencedMap<TableId, Long> expired = new LinkedHashMap<>();

    /**
     * @param routers a live view of the process's routers
     * @param historyBytes bounds the histories of all tables
     */
    public ProcessMeter(Collection<RouterRunner> routers, long historyBytes) {
        this.routers = routers;
        this.registry = new MeterRegistry(historyBytes);
    }

    public void add(List<MeterReading> readings) {
        synchronized (registry) {
            registry.add(readings, System.currentTimeMillis());
        }
    }

    /**
     * Returns the counts since the start. It waits for the routers, so none of them may call it.
     */
    public List<MeterReading> totals() {
        collectReadings().join();
        synchronized (registry) {
            return registry.totals();
        }
    }

    /** Answers a router on another thread, since the sums of many tables take some time. */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed reply is treated like a lost one.
    void describe(AdminRequest.DescribeConsumption request, Consumer<AdminResponse> reply) {
        collectReadings().thenRunAsync(() -> reply.accept(recent(request)));
    }

    /** Returns the counts of the last seconds, as far as the routers have published them. */
    public AdminResponse.Consumed recent(AdminRequest.DescribeConsumption request) {
        synchronized (registry) {
            return registry.recent(request, process, System.currentTimeMillis());
        }
    }

    /**
     * Answers with the history of a table on another thread, since others may hold the lock for
     * long.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed reply is treated like a lost one.
    public void describe(
            MonitorCall.DescribeTableMetrics request,
            long uptimeSeconds,
            Consumer<AdminResponse> reply) {
        collectReadings().thenRunAsync(() -> reply.accept(history(request, uptimeSeconds)));
    }

    private AdminResponse.TableMetrics history(
            MonitorCall.DescribeTableMetrics request, long uptimeSeconds) {
        synchronized (registry) {
            return new AdminResponse.TableMetrics(
                    uptimeSeconds,
                    registry.isFull(),
                    registry.history(request, System.currentTimeMillis()));
        }
    }

    private CompletableFuture<Void> collectReadings() {
        return CompletableFuture.allOf(
                        routers.stream()
                                .map(RouterRunner::requestReadings)
                                .toArray(CompletableFuture<?>[]::new))
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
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

    /** Returns how many expired items of a table the leaders in this process have deleted. */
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
