package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Hidden damage in the real files of an embedded cluster, and what {@code stator admin scrub} makes
 * of it.
 */
class ScrubTest extends ScrubbedCluster {
    @Override
    Stator start() throws Exception {
        return Stator.start(directory);
    }

    @Override
    String copies() {
        return "a, b, c, 1 index";
    }

    @Test
    void wrongRowsAreKeptAsEvidenceAndRepairedAndAWrongIndexIsReported() throws Exception {
        spoil(
                "zone-b",
                false,
                rows ->
                        List.of(
                                new StoreWrite.Delete(rows.get(1).key()),
                                new StoreWrite.Put(rows.get(2).key(), rows.get(3).value()),
                                new StoreWrite.Put(
                                        StoreRange.after(rows.get(4).key()), rows.get(4).value())));
        try (Stator stator = start()) {
            assertThat(scrubNow(stator, 1))
                    .contains("wrong: b differed from two other copies; repaired");
            assertThat(evidence("zone-b"))
                    .hasSize(3)
                    .filteredOn(line -> line.contains("\"Item\":"))
                    .hasSize(2);
            scrubNow(stator, 0);
            assertThat(admin(stator, "health").text())
                    .startsWith("healthy")
                    .contains("closed finding");
            assertThat(admin(stator, "scrub", "nothing").text())
                    .contains("there is no table 'nothing'");
        }
        // The majority is wrong: the right row is left as evidence only, and its entry has no item.
        for (String zone : List.of("zone-a", "zone-b")) {
            spoil(zone, false, rows -> List.of(new StoreWrite.Delete(rows.getFirst().key())));
        }
        for (String zone : List.of("zone-a", "zone-b", "zone-c")) {
            spoil(zone, true, rows -> List.of(new StoreWrite.Delete(rows.getLast().key())));
        }
        try (Stator stator = start()) {
            assertThat(scrubNow(stator, 1))
                    .contains(
                            "wrong: c differed", "index: a global index differs from the items in");
            assertThat(
                            Pattern.compile("from the items in (\\d) row")
                                    .matcher(admin(stator, "scrub").text())
                                    .results()
                                    .mapToInt(found -> Integer.parseInt(found.group(1)))
                                    .sum())
                    .as("one missing entry, and one left over")
                    .isEqualTo(2);
            assertThat(evidence("zone-c")).singleElement().asString().contains("filling");
            assertThat(admin(stator, "health", "--json").text()).contains("SCRUB_FINDING");
            assertThat(admin(stator, "scrub", TABLE, "--now", "--json").text())
                    .startsWith("{\"Status\":\"FINDINGS\"");
        }
    }

    @Test
    void flippedBitsAreFoundInFilesWhateverTheCacheHolds() throws Exception {
        try (Stator stator = start();
                DynamoDbClient client = stator.client()) {
            assertThat(client.scan(scan -> scan.tableName(TABLE)).count()).isEqualTo(ITEMS);
            flipBit(files("zone-a/store", ".sst").getLast()); // The scan has cached its blocks.
            flipBit(files("zone-c/store", ".sst").getLast());
            assertThat(scrubNow(stator, 1))
                    .contains("unreadable: the store of a ", "unreadable: the store of c ");
            assertThat(admin(stator, "health", "--wait", "60").exitCode()).isZero();
            scrubNow(stator, 0);

            flipBit(directory.resolve("zone-b/identity"));
            flipBit(files("zone-b/changes", "").getLast());
            assertThat(scrubNow(stator, 1)).contains("damaged: identity, changes/");
            assertThat(admin(stator, "health").text()).contains("node b has damaged files");
        }
    }
}
