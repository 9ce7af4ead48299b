package dev.stator.benchmarks.peers;

import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.RequestStats;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One system in a comparison: its processes, its client, and how far it is loaded. */
final class SystemUnderTest {
    private final SystemKind kind;
    private final MemberProcesses members;
    private final Database database;
    private long loadedItems;
    private Duration loading = Duration.ZERO;

    SystemUnderTest(SystemKind kind, MemberProcesses members, Database database) {
        this.kind = kind;
        this.members = members;
        this.database = database;
    }

    SystemKind kind() {
        return kind;
    }

    MemberProcesses members() {
        return members;
    }

    Database database() {
        return database;
    }

    /** Returns the endpoint that names this system in the report. */
    Endpoint endpoint() {
        return new Endpoint(kind.label(), URI.create("http://" + members.clientAddress(0)));
    }

    long loadedItems() {
        return loadedItems;
    }

    /** Notes that an earlier run has loaded that many items. */
    void markLoaded(long items) {
        loadedItems = items;
    }

    /**
     * Loads items until the table has that many. The statistics have only the time that it took.
     *
     * @throws BenchException if the system refuses them, or all its loads take longer than the
     *     limit
     */
    RequestStats load(long items, Duration limit) throws InterruptedException, BenchException {
        long began = System.nanoTime();
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> writing =
                    thread.submit(() -> {
                        database.load(loadedItems, items);
                        return null;
                    });
            try {
                writing.get(limit.minus(loading).toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                throw notLoaded("the limit of " + limit.toSeconds() + " s has passed");
            } catch (ExecutionException e) {
                throw notLoaded(
                        e.getCause() instanceof BenchException refusal
                                ? refusal.getMessage()
                                : e.getMessage());
            } finally {
                writing.cancel(true);
            }
        }
        RequestStats stats = new RequestStats();
        stats.elapsed(System.nanoTime() - began);
        loading = loading.plusNanos(stats.elapsedNanos());
        loadedItems = items;
        return stats;
    }

    private BenchException notLoaded(@Nullable String reason) {
        return new BenchException(
                "its load ended after " + loadedItems + " or more items: " + reason);
    }
}
