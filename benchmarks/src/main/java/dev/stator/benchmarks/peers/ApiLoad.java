package dev.stator.benchmarks.peers;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchClient;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchProgress;
import dev.stator.tools.load.Driver;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestSource;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.StatsBySecond;
import dev.stator.tools.load.TableLoader;
import dev.stator.tools.load.TableSpec;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The client of {@code stator bench}, with its connections spread over some endpoints. */
final class ApiLoad implements AutoCloseable {
    private final ClientLoop loop = new ClientLoop();
    private final SplittableRandom random = new SplittableRandom(1);
    private final int connections;
    private final TableSpec tables;
    private final BenchClient client;

    ApiLoad(List<Endpoint> endpoints, Credentials credentials, PeersPlan.Size size) {
        this.connections = size.connections();
        this.tables = new TableSpec("bench", size.itemBytes(), size.values());
        this.client = new BenchClient(List.of(loop), endpoints, credentials, BenchProgress.NONE);
    }

    void connect() throws IOException, InterruptedException, BenchException {
        client.connect(new Driver.Settings(connections, Database.TIMEOUT_MILLIS));
    }

    ClientLoop loop() {
        return loop;
    }

    TableLoader loader(TableSpec.Form form) {
        return new TableLoader(client, tables, form);
    }

    RequestSource source(Workload workload, long keys) {
        var space = new RequestSource.KeySpace(keys, PeersPlan.distribution(workload));
        return RequestSource.of(workload, tables, space, random.split());
    }

    RequestStats run(Workload workload, long keys, Pacing pacing, long nanos)
            throws InterruptedException, BenchException {
        return client.drive(workload.label(), sources(workload, keys), pacing, nanos);
    }

    /** Offers a workload until the statistics are ended. */
    RequestStats offer(Workload workload, long keys, Pacing.OpenLoop rate, StatsBySecond bySecond)
            throws InterruptedException, BenchException {
        return client.drive(
                workload.label(), sources(workload, keys), rate, Long.MAX_VALUE, bySecond);
    }

    private List<RequestSource> sources(Workload workload, long keys) {
        return Stream.generate(() -> source(workload, keys)).limit(client.drivers()).toList();
    }

    @Override
    public void close() {
        client.close();
        loop.close();
    }
}
