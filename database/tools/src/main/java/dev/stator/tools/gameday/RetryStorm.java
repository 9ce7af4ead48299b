package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.MonitorCall.DescribeAvailability;
import dev.stator.tools.gameday.Observer.Observation;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Clients of another account write batches, hang up after a second, and send again at once. Their
 * number doubles until most attempts fail, so the storm comes about on a fast machine too. The
 * cluster has recovered when it serves that account in time again.
 */
final class RetryStorm implements Fault {
    private static final String ACCOUNT = "000000000002";
    private static final String TABLE = "gameday-storm";
    private static final int TIMEOUT_SECONDS = 1;
    private static final int FIRST_CLIENTS = 256;
    private static final int CLIENTS_MAX = 8_192;
    private static final int DOUBLING_SECONDS = 3;
    private static final int ITEMS_OF_BATCH = 25;
    private static final int KEYS = 10_000;

    private final Testbed testbed;
    private final Timeline timeline;
    private final Flood flood;
    private final ConnectionPool connections;
    private long grownSecond;

    RetryStorm(Testbed testbed, Timeline timeline) {
        this.testbed = testbed;
        this.timeline = timeline;
        flood = new Flood(timeline);
        connections = new ConnectionPool(testbed.balancer(), ACCOUNT, TIMEOUT_SECONDS);
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        testbed.createTable(connections, TABLE);
    }

    @Override
    public String begin() {
        grow(FIRST_CLIENTS);
        return "%d clients of account %s begin to write batches".formatted(FIRST_CLIENTS, ACCOUNT);
    }

    private void grow(int clients) {
        flood.add(clients, 0, this::writeBatch);
        grownSecond = timeline.nowMillis() / 1_000;
    }

    private void writeBatch() throws IOException, InterruptedException {
        int first = ThreadLocalRandom.current().nextInt(KEYS);
        StringJoiner body = new StringJoiner(",", "{\"RequestItems\":{\"" + TABLE + "\":[", "]}}");
        for (int key = first; key < first + ITEMS_OF_BATCH; key++) {
            body.add("{\"PutRequest\":{\"Item\":{\"pk\":{\"S\":\"" + key + "\"}}}}");
        }
        Json answer = connections.ask("BatchWriteItem", body.toString());
        if (!answer.member("UnprocessedItems").member(TABLE).list().isEmpty()) {
            throw new IOException("a part of the batch is unprocessed");
        }
    }

    @Override
    public List<Observation> reports() throws IOException, InterruptedException {
        DescribeAvailability call =
                new DescribeAvailability(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        "SERVER",
                        ACCOUNT,
                        TABLE,
                        "",
                        0);
        long failed = testbed.operator().askAdmin(call).total().writes().failed();
        return failed == 0
                ? List.of()
                : List.of(
                        new Observation(
                                TABLE,
                                "",
                                "",
                                "stator admin availability: %s writes of %s have failed"
                                        .formatted(failed, TABLE)));
    }

    @Override
    public String evidence() throws IOException {
        long second = timeline.nowMillis() / 1_000;
        long offered = flood.offered(second - 1, second);
        long failed = offered - flood.served(second - 1, second);
        if (2 * failed > offered) {
            return "%d of %d attempts of %d clients failed in one second, and were retried"
                    .formatted(failed, offered, flood.clients());
        }
        if (second - grownSecond >= DOUBLING_SECONDS && flood.clients() < CLIENTS_MAX) {
            grow(flood.clients());
            timeline.add(Source.GAME, "the storm grows to %d clients".formatted(flood.clients()));
        }
        throw new IOException("most attempts of %d clients are served".formatted(flood.clients()));
    }

    @Override
    public String end() {
        flood.close();
        return "these clients have stopped";
    }

    @Override
    public void checkRecovered() throws IOException, InterruptedException {
        writeBatch();
    }

    @Override
    public FaultResults finish(long endMillis) {
        return new FaultResults(List.of(), List.of(flood.plot("Batches of the storm", endMillis)));
    }

    @Override
    public void close() {
        flood.close();
        connections.close();
    }
}
