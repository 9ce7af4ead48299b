package dev.stator.tools.gameday;

import dev.stator.model.admin.CapacityCall.ConfigureThrottling;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The nodes of GAC are cut off while throttling is on. A table that is offered twice its
 * provisioned capacity must go on getting about that capacity: neither all that is offered, nor
 * nothing.
 */
final class GacLoss implements Fault {
    private static final String TABLE = "gameday-throttled";
    private static final int PROVISIONED_UNITS = 100;
    private static final int CLIENTS = 20;
    private static final int PERCENT_MIN = 75;
    private static final int PERCENT_MAX = 125;

    /** Tokens expire after 4 s, so a shorter time would show nothing. */
    private static final int MEASURED_SECONDS_MIN = 10;

    private final Testbed testbed;
    private final Timeline timeline;
    private final Flood flood;
    private long fromSecond;
    private long toSecond;

    GacLoss(Testbed testbed, Timeline timeline) {
        this.testbed = testbed;
        this.timeline = timeline;
        flood = new Flood(timeline);
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        testbed.operator()
                .askAdmin(
                        new ConfigureThrottling(
                                Optional.of("provisioned"),
                                Optional.empty(),
                                false,
                                new LinkedHashMap<>(Map.of("BurstSeconds", 0L))));
        testbed.createTable(
                testbed.operator(),
                TABLE,
                "\"ProvisionedThroughput\":{\"ReadCapacityUnits\":1,\"WriteCapacityUnits\":%d}"
                        .formatted(PROVISIONED_UNITS));
    }

    @Override
    public void startClients() {
        String write = "{\"TableName\":\"" + TABLE + "\",\"Item\":{\"pk\":{\"S\":\"%d\"}}}";
        flood.add(
                CLIENTS,
                CLIENTS * 1_000 / (2 * PROVISIONED_UNITS),
                () ->
                        testbed.operator()
                                .ask(
                                        "PutItem",
                                        write.formatted(
                                                ThreadLocalRandom.current().nextInt(1_000))));
    }

    @Override
    public String begin() throws IOException, InterruptedException {
        checkRecovered(); // Otherwise the evidence would show nothing.
        testbed.memDsNodes().forEach(node -> testbed.cluster().network().isolate(node.number()));
        fromSecond = Math.ceilDiv(timeline.nowMillis(), 1_000);
        return "the network of %s is cut".formatted(Testbed.names(testbed.memDsNodes()));
    }

    @Override
    public String evidence() throws IOException, InterruptedException {
        if (timeline.nowMillis() / 1_000 - fromSecond < MEASURED_SECONDS_MIN) {
            throw new IOException("routers may still hold tokens");
        }
        if (gacHasBucket()) {
            throw new IOException("a GAC node still answers");
        }
        return "no router has had a grant of GAC for 10 s, so all tokens have expired";
    }

    /** Routers know what is left in a bucket only from the grants of GAC. */
    private boolean gacHasBucket() throws IOException, InterruptedException {
        return testbed.consumption(TABLE).stream()
                .anyMatch(table -> table.writes().burstUnits().isPresent());
    }

    @Override
    public boolean isShownBy(TimelineEntry entry) {
        return entry.isProblem("NO_MEMDS")
                || testbed.memDsNodes().stream().anyMatch(node -> entry.reportsDown(node.name()));
    }

    @Override
    public String end() throws IOException, InterruptedException {
        toSecond = timeline.nowMillis() / 1_000;
        testbed.cluster().clearFaults();
        return "the network works again";
    }

    @Override
    public void checkRecovered() throws IOException, InterruptedException {
        if (!gacHasBucket()) {
            throw new IOException("no GAC node has the bucket of " + TABLE);
        }
    }

    @Override
    public FaultResults finish(long endMillis) throws IOException, InterruptedException {
        flood.close();
        testbed.operator()
                .askAdmin(
                        new ConfigureThrottling(
                                Optional.empty(), Optional.empty(), true, new LinkedHashMap<>()));
        long percent =
                100
                        * flood.served(fromSecond, toSecond)
                        / (PROVISIONED_UNITS * (toSecond - fromSecond));
        return new FaultResults(
                List.of(
                        new ObjectiveCheck(
                                "served without GAC",
                                "%d to %d %% of the provisioned capacity"
                                        .formatted(PERCENT_MIN, PERCENT_MAX),
                                percent + " %",
                                percent >= PERCENT_MIN && percent <= PERCENT_MAX)),
                List.of(
                        flood.plot("Writes to the throttled table", endMillis)
                                .limit("provision", PROVISIONED_UNITS)));
    }

    @Override
    public void close() {
        flood.close();
    }
}
