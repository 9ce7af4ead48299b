package dev.stator.tools.load;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one database, spread evenly over threads and over its endpoints. Each pair of
 * a thread and an endpoint has a {@link Driver}. Owned by one thread.
 */
public final class BenchClient implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_SECONDS = 30;
    private static final int PROGRESS_MILLIS = 1_000;

    private final List<ClientLoop> loops;
    private final List<Endpoint> endpoints;
    private final Credentials credentials;
    private final BenchProgress progress;
    private final List<Driver> drivers = new ArrayList<>();

    /** Creates a client. The caller keeps ownership of the loops. */
    public BenchClient(
            List<ClientLoop> loops,
            List<Endpoint> endpoints,
            Credentials credentials,
            BenchProgress progress) {
        this.loops = loops;
        this.endpoints = endpoints;
        this.credentials = credentials;
        this.progress = progress;
    }

    /** Opens that many connections in all. */
    public void connect(Driver.Settings settings)
            throws IOException, InterruptedException, BenchException {
        int connections = settings.connections();
        int count = Math.min(connections, loops.size() * endpoints.size());
        for (int i = 0; i < count; i++) {
            int share = connections / count + (i < connections % count ? 1 : 0);
            Endpoint endpoint = endpoints.get(i % endpoints.size());
            Driver driver =
                    new Driver(
                            loops.get(i / endpoints.size()),
                            endpoint,
                            credentials,
                            new Driver.Settings(share, settings.timeoutMillis()));
            drivers.add(driver);
            try {
                driver.connect().get(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new BenchException(
                        "cannot open "
                                + connections
                                + " connections to "
                                + endpoint.name()
                                + " at "
                                + endpoint.route());
            }
        }
    }

    /** Returns the number of drivers. Each needs its own request source. */
    public int drivers() {
        return drivers.size();
    }

    String name() {
        return endpoints.getFirst().name();
    }

    BenchProgress progress() {
        return progress;
    }

    BenchTables tables() {
        return new BenchTables(loops.getFirst(), endpoints.getFirst(), credentials);
    }

    /**
     * Sends requests until the time is over or the sources are exhausted.
     *
     * @param sources one for each driver
     * @param pacing for all drivers together
     */
    public RequestStats drive(
            String activity, List<? extends RequestSource> sources, Pacing pacing, long nanos)
            throws InterruptedException, BenchException {
        return drive(activity, sources, pacing, nanos, null);
    }

    /** Like the other, and records each request by its second, until those statistics are ended. */
    public RequestStats drive(
            String activity,
            List<? extends RequestSource> sources,
            Pacing pacing,
            long nanos,
            @Nullable StatsBySecond bySecond)
            throws InterruptedException, BenchException {
        List<AtomicLong> answers = new ArrayList<>();
        List<CompletableFuture<RequestStats>> running = new ArrayList<>();
        for (int i = 0; i < drivers.size(); i++) {
            AtomicLong count = new AtomicLong();
            answers.add(count);
            Pacing share =
                    pacing instanceof Pacing.OpenLoop open ? open.share(i, drivers.size()) : pacing;
            running.add(
                    drivers.get(i)
                            .run(new Driver.Slice(sources.get(i), share, nanos, count, bySecond)));
        }
        RequestStats total = new RequestStats();
        try {
            await(activity, running, answers);
            for (CompletableFuture<RequestStats> each : running) {
                total.addConcurrent(each.get());
            }
        } catch (ExecutionException e) {
            throw new BenchException("the client failed: " + e.getCause());
        }
        return total;
    }

    private void await(
            String activity,
            List<CompletableFuture<RequestStats>> running,
            List<AtomicLong> answers)
            throws InterruptedException, ExecutionException {
        CompletableFuture<Void> all =
                CompletableFuture.allOf(running.toArray(new CompletableFuture<?>[0]));
        long before = 0;
        while (true) {
            try {
                all.get(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException stillRunning) {
                long now = answers.stream().mapToLong(AtomicLong::get).sum();
                progress.update(activity, (now - before) * 1000.0 / PROGRESS_MILLIS);
                before = now;
            }
        }
    }

    /** Closes the connections. */
    @Override
    public void close() {
        drivers.forEach(Driver::close);
    }
}
