package dev.stator.tools.gameday;

import dev.stator.model.admin.CapacityCall.ConfigureThrottling;
import dev.stator.tools.gameday.ScenarioResult.Further;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The nodes of GAC are cut off while throttling is on. A table that is offered twice its provision
 * must go on getting about that provision: neither all that is offered, nor nothing.
 */
final class GacLoss implements Fault {
    private static final String TABLE = "gameday-throttled";
    private static final int PROVISION = 100;
    private static final int CLIENTS = 20;
    private static final int PERCENT_MIN = 75;
    private static final int PERCENT_MAX = 125;

    /** Tokens expire after 4 s, so a shorter time would show nothing. */
    private static final int MEASURED_SECONDS_MIN = 10;

    private final Stage stage;
    private final Timeline timeline;
    private final Flood flood;
    private long fromSecond;
    private long toSecond;

    GacLoss(Stage stage, Timeline timeline) {
        this.stage = stage;
        this.timeline = timeline;
        flood = new Flood(timeline);
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        stage.operator()
                .askAdmin(
                        new ConfigureThrottling(
                                Optional.of("provisioned"),
                                Optional.empty(),
                                false,
                                new LinkedHashMap<>(Map.of("BurstSeconds", 0L))));
        stage.createTable(
                stage.operator(),
                TABLE,
                "\"ProvisionedThroughput\":{\"ReadCapacityUnits\":1,\"WriteCapacityUnits\":%d}"
                        .formatted(PROVISION));
    }

    @Override
    public void lead() {
        String write = "{\"TableName\":\"" + TABLE + "\",\"Item\":{\"pk\":{\"S\":\"%d\"}}}";
        flood.add(
                CLIENTS,
                CLIENTS * 1_000 / (2 * PROVISION),
                () ->
                        stage.operator()
                                .ask(
                                        "PutItem",
                                        write.formatted(
                                                ThreadLocalRandom.current().nextInt(1_000))));
    }

    @Override
    public String begin() throws IOException, InterruptedException {
        checkOver(); // Otherwise the evidence would show nothing.
        stage.memDsNodes().forEach(node -> stage.cluster().network().isolate(node.number()));
        fromSecond = Math.ceilDiv(timeline.nowMillis(), 1_000);
        return "the network of %s is cut".formatted(Stage.names(stage.memDsNodes()));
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
        return stage.consumption(TABLE).stream()
                .anyMatch(table -> table.writes().burstUnits().isPresent());
    }

    @Override
    public boolean isShownBy(Entry entry) {
        return entry.isProblem("NO_MEMDS")
                || stage.memDsNodes().stream().anyMatch(node -> entry.saysAway(node.name()));
    }

    @Override
    public String end() throws IOException, InterruptedException {
        toSecond = timeline.nowMillis() / 1_000;
        stage.cluster().bringBack();
        return "the network works again";
    }

    @Override
    public void checkOver() throws IOException, InterruptedException {
        if (!gacHasBucket()) {
            throw new IOException("no GAC node has the bucket of " + TABLE);
        }
    }

    @Override
    public Further finish(long endMillis) throws IOException, InterruptedException {
        flood.close();
        stage.operator()
                .askAdmin(
                        new ConfigureThrottling(
                                Optional.empty(), Optional.empty(), true, new LinkedHashMap<>()));
        long percent =
                100 * flood.served(fromSecond, toSecond) / (PROVISION * (toSecond - fromSecond));
        return new Further(
                List.of(
                        new Check(
                                "served without GAC",
                                "%d to %d %% of the provisioned capacity"
                                        .formatted(PERCENT_MIN, PERCENT_MAX),
                                percent + " %",
                                percent >= PERCENT_MIN && percent <= PERCENT_MAX)),
                List.of(
                        flood.plot("Writes to the throttled table", endMillis)
                                .limit("provision", PROVISION)));
    }

    @Override
    public void close() {
        flood.close();
    }
}
