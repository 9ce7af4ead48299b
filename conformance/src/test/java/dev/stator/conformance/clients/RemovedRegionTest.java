package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.Regions.EAST;
import static dev.stator.conformance.clients.Regions.WEST;
import static dev.stator.conformance.clients.Regions.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.Settings;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** A region is removed with writes that only it has, and they are fetched. */
class RemovedRegionTest {
    private static final TriggeredTable TABLE = new TriggeredTable("orders");

    private static int caughtUp(Regions regions, String region)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            var url = regions.stator().endpoint().resolve("/caught-up?region=" + region);
            return client.send(
                            HttpRequest.newBuilder(url).build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    private static void delete(Regions regions, String region, String key) {
        regions.in(region)
                .deleteItem(it ->
                        it.tableName(TABLE.name()).key(Map.of("k", AttributeValue.fromS(key))));
    }

    @Test
    void itLearnsOfItsRemovalAlsoIfTheSurvivorHasDeletedTheTable(@TempDir Path directory)
            throws Exception {
        try (Regions regions = new Regions(directory, Settings.NONE, EAST, WEST)) {
            TABLE.create(regions.in(EAST));
            regions.addReplica(TABLE.name(), EAST, WEST);
            regions.admin(EAST, "pause-replication");
            regions.admin(EAST, "remove-region", WEST, "--yes");
            regions.in(EAST).deleteTable(it -> it.tableName(TABLE.name()));
            eventually().until(() -> regions.in(EAST).listTables().tableNames().isEmpty());
            regions.admin(EAST, "resume-replication");

            eventually()
                    .until(() -> regions.admin(WEST, "health").contains("replication has ended"));
            assertThat(regions.admin(EAST, "health")).doesNotContain("replica is missing");
        }
    }

    @Test
    void regionsThatHaveRemovedEachOtherBothSaySo(@TempDir Path directory) throws Exception {
        try (Regions regions = new Regions(directory, Settings.NONE, EAST, WEST)) {
            TABLE.create(regions.in(EAST));
            regions.addReplica(TABLE.name(), EAST, WEST);
            regions.admin(EAST, "pause-replication");
            regions.admin(EAST, "remove-region", WEST, "--yes");
            regions.admin(WEST, "remove-region", EAST, "--yes");
            regions.admin(EAST, "resume-replication");

            for (String region : List.of(EAST, WEST)) {
                eventually()
                        .until(() ->
                                regions.admin(region, "health").contains("replication has ended"));
            }
        }
    }

    @Test
    void itsLaterWritesAreAppliedAndNoDeletedItemReturns(@TempDir Path directory) throws Exception {
        try (Regions regions = new Regions(directory, Settings.NONE, EAST, WEST)) {
            TABLE.create(regions.in(EAST));
            assertThat(caughtUp(regions, WEST)).isEqualTo(503);
            for (String key : List.of("deleted there", "deleted here", "both")) {
                TABLE.put(regions.in(EAST), key, 1);
            }
            regions.addReplica(TABLE.name(), EAST, WEST);
            eventually().until(() -> caughtUp(regions, WEST) == 200);

            regions.admin(EAST, "pause-replication");
            eventually().until(() -> caughtUp(regions, EAST) == 503);
            TABLE.put(regions.in(WEST), "new\nline", 2);
            TABLE.put(regions.in(WEST), "both", 2);
            delete(regions, WEST, "deleted there");
            regions.admin(EAST, "remove-region", WEST, "--yes");
            delete(regions, EAST, "deleted here");
            TABLE.put(regions.in(EAST), "both", 3);
            regions.admin(EAST, "resume-replication");
            eventually()
                    .until(() -> regions.admin(WEST, "health").contains("replication has ended"));
            assertThat(caughtUp(regions, WEST)).isEqualTo(503);

            assertThat(regions.admin(EAST, "reconcile", WEST))
                    .contains(
                            "{\"k\":\"new\\u000aline\"} put wins",
                            "{\"k\":\"deleted there\"} delete wins",
                            "{\"k\":\"both\"} put loses")
                    .doesNotContain("deleted here");
            assertThat(regions.admin(EAST, "reconcile", WEST, "--apply")).contains("applied: 2,");
            assertThat(regions.items(EAST, TABLE.name()))
                    .map(item ->
                            requireNonNull(item.get("k")).s()
                                    + " "
                                    + requireNonNull(item.get("v")).n())
                    .containsExactlyInAnyOrder("both 3", "new\nline 2");
            assertThat(regions.admin(EAST, "reconcile", WEST)).contains("win: 0,");

            regions.admin(WEST, "accept-removal", TABLE.name());
            assertThat(regions.admin(WEST, "health")).doesNotContain("replication has ended");
            eventually().until(() -> caughtUp(regions, EAST) == 200);
            assertThat(caughtUp(regions, WEST)).isEqualTo(503);
        }
    }
}
