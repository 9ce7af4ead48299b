package dev.stator.tools.gameday;

import dev.stator.model.admin.CapacityCall;
import dev.stator.model.admin.CapacityCall.Resource;
import dev.stator.tools.gameday.Observer.Observation;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import java.io.IOException;
import java.util.List;

/** Many clients increment one item of the clients' table. No increment may be lost. */
final class HotKeyFault implements Fault {
    private static final String KEY = "hot";
    private static final int CLIENTS = 64;

    /** The key is hot once it gets so many times the calls of all other keys together. */
    private static final int FACTOR_MIN = 3;

    private static final String INCREMENT =
            """
            {"TableName":"%s","Key":{"pk":{"S":"%s"}},"UpdateExpression":"ADD hits :one",
             "ExpressionAttributeValues":{":one":{"N":"1"}}}\
            """
                    .formatted(MeasuredClients.TABLE, KEY);

    private final Testbed testbed;
    private final Timeline timeline;
    private final Flood flood;
    private final ConnectionPool connections;

    HotKeyFault(Testbed testbed, Timeline timeline) {
        this.testbed = testbed;
        this.timeline = timeline;
        flood = new Flood(timeline);
        connections = new ConnectionPool(testbed.balancer());
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        countKeys("ENABLE");
    }

    private void countKeys(String action) throws IOException, InterruptedException {
        testbed.operator()
                .ask(
                        "UpdateContributorInsights",
                        "{\"TableName\":\"%s\",\"ContributorInsightsAction\":\"%s\"}"
                                .formatted(MeasuredClients.TABLE, action));
    }

    @Override
    public String begin() {
        flood.add(CLIENTS, 0, () -> connections.ask("UpdateItem", INCREMENT));
        return "%d clients begin to increment the item '%s'".formatted(CLIENTS, KEY);
    }

    /** Reports the key once it accounts for most of the table's recent traffic. */
    @Override
    public List<Observation> reports() throws IOException, InterruptedException {
        for (Resource table : testbed.consumption(MeasuredClients.TABLE)) {
            double access = table.reads().consumedUnits() + 3 * table.writes().consumedUnits();
            for (CapacityCall.HotKey key : table.accessedKeys()) {
                if (key.partitionKey().equals(KEY) && key.count() > access / 2) {
                    return List.of(
                            new Observation(
                                    KEY,
                                    "",
                                    "",
                                    "stator admin hot: the key '%s' has most of the table's access"
                                            .formatted(KEY)));
                }
            }
        }
        return List.of();
    }

    @Override
    public String evidence() throws IOException {
        long second = timeline.nowMillis() / 1_000;
        long rate = flood.served(second - 1, second);
        if (rate < FACTOR_MIN * MeasuredClients.CALLS_PER_SECOND) {
            throw new IOException("the key takes only %d writes a second".formatted(rate));
        }
        return "the key took %d writes in one second, beside %d calls for all other keys"
                .formatted(rate, MeasuredClients.CALLS_PER_SECOND);
    }

    @Override
    public String end() {
        flood.close();
        return "these clients have stopped";
    }

    @Override
    public FaultResults finish(long endMillis) throws IOException, InterruptedException {
        countKeys("DISABLE");
        long stored =
                testbed.operator()
                        .ask("GetItem", MeasuredClients.readRequest(MeasuredClients.TABLE, KEY))
                        .at("/Item/hits/N")
                        .number();
        long least = flood.served(0, Long.MAX_VALUE);
        long most = flood.offered(0, Long.MAX_VALUE);
        return new FaultResults(
                List.of(
                        new ObjectiveCheck(
                                "the hot counter",
                                "from the acknowledged to the sent increments",
                                "%d; %d acknowledged, %d sent".formatted(stored, least, most),
                                stored >= least && stored <= most)),
                List.of(flood.plot("Increments of the hot key", endMillis)));
    }

    @Override
    public void close() {
        flood.close();
        connections.close();
    }
}
