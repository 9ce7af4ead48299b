package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** What {@code stator admin scrub} makes of hidden damage in a cluster with an archive. */
class ArchiveScrubTest extends ScrubbedCluster {
    @TempDir private Path archive;

    @Override
    Stator start() throws Exception {
        return Stator.start(directory, Settings.NONE.with(Setting.ARCHIVE, archive.toString()));
    }

    @Override
    String copies() {
        return "a, b, c, archive, 1 index";
    }

    /** Returns the row with an earlier timestamp, which no index notices. */
    private static StoreWrite stale(StoreWrite.Put row) {
        StoredItem item = StoredItem.parse(row.value());
        return new StoreWrite.Put(
                row.key(),
                StoredItem.of(item.item(), item.timestampMicros() - 1, item.sizeBytes()).bytes());
    }

    private static void awaitEqual(Stator stator) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> scrubNow(stator, 0));
    }

    /** Returns them all, because some are replaced already, and only wait for their deletion. */
    private List<Path> runFiles() throws IOException {
        try (Stream<Path> files = Files.walk(archive)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> archive.relativize(file).toString().contains("layers"))
                    .toList();
        }
    }

    @Test
    void wrongRowsOfTwoOrThreeReplicasAndBadObjectsAreFoundInOnePass() throws Exception {
        for (String zone : List.of("zone-a", "zone-b")) {
            spoil(zone, false, rows -> List.of(stale(rows.getFirst()), stale(rows.getLast())));
        }
        spoil("zone-c", false, rows -> List.of(stale(rows.get(1)), stale(rows.getLast())));
        try (Stator stator = start();
                DynamoDbClient client = stator.client()) {
            assertThat(scrubNow(stator, 1))
                    .contains(
                            "two against two: c and the archive differ from the other replicas in 1 row",
                            "wrong: c differed from two other copies; repaired 1 row",
                            "archive: the archive differs from the replicas in 1 row");
            assertThat(evidence("zone-c")).hasSize(1);
            assertThat(admin(stator, "health", "--json").text()).contains("SCRUB_FINDING");

            var first = client.scan(scan -> scan.tableName(TABLE).limit(1)).items().getFirst();
            client.putItem(put -> put.tableName(TABLE).item(first));
            awaitEqual(stator);
            assertThat(admin(stator, "archive").text()).contains("contradicted in partition");

            for (Path object : runFiles()) {
                flipBit(object);
            }
            assertThat(scrubNow(stator, 1))
                    .contains("object altered", " in the archive; ", "lost window-");
            // Points in time go on being lost until new full copies have come.
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        admin(stator, "accept-loss", "--all");
                        scrubNow(stator, 0);
                    });

            for (Path object : runFiles()) {
                Files.deleteIfExists(object);
            }
            assertThat(scrubNow(stator, 1)).contains("object missing", " in the archive; ");
        }
    }
}
