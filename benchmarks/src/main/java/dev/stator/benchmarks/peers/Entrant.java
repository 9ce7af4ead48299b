package dev.stator.benchmarks.peers;

import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Tally;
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
final class Entrant {
    private final Kind kind;
    private final Members members;
    private final Database database;
    private long loadedItems;
    private Duration loading = Duration.ZERO;

    Entrant(Kind kind, Members members, Database database) {
        this.kind = kind;
        this.members = members;
        this.database = database;
    }

    Kind kind() {
        return kind;
    }

    Members members() {
        return members;
    }

    Database database() {
        return database;
    }

    /** What the report calls it. */
    Endpoint endpoint() {
        return new Endpoint(kind.label(), URI.create("http://" + members.clientAddress(0)));
    }

    long loadedItems() {
        return loadedItems;
    }

    /** Notes that an earlier run has loaded that many items. */
    void keeps(long items) {
        loadedItems = items;
    }

    /**
     * Loads items until the table has that many. The tally has only the time that it took.
     *
     * @throws BenchException if the system refuses them, or all its loads take longer than the
     *     limit
     */
    Tally load(long items, Duration limit) throws InterruptedException, BenchException {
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
        Tally tally = new Tally();
        tally.elapsed(System.nanoTime() - began);
        loading = loading.plusNanos(tally.elapsedNanos());
        loadedItems = items;
        return tally;
    }

    private BenchException notLoaded(@Nullable String reason) {
        return new BenchException(
                "its load ended after " + loadedItems + " or more items: " + reason);
    }
}
