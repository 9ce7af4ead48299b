package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** One flipped bit in the archive of a cluster that is gone. */
class DamagedArchiveTest {
    private static final int ITEMS = 50;
    private static final int SEGMENTS = 1_000_000;

    @TempDir private Path directory;

    @Test
    void aBadBlockCostsItsOwnKeysUntilItIsPutBack() throws Exception {
        Path archive = directory.resolve("archive");
        try (Stator old = start("old", archive);
                DynamoDbClient client = old.client()) {
            fill(client, "small", 10);
            fill(client, "large", 40_000);
            AccountContents.backUp(client, "small", "of-small");
            AccountContents.backUp(client, "large", "of-large");
        }
        // Sorted runs that a merge has replaced may still be there, so every large run file gets
        // the damage.
        Map<Path, byte[]> originals = new HashMap<>();
        try (Stream<Path> files = Files.walk(archive)) {
            for (Path part :
                    files.filter(file ->
                                    file.toString().contains("/layers/")
                                            && file.toFile().length() > 200_000)
                            .toList()) {
                byte[] bytes = Files.readAllBytes(part);
                originals.put(part, bytes.clone());
                bytes[bytes.length / 2] ^= 1;
                Files.write(part, bytes);
            }
        }
        assertThat(DisasterTest.verify(1, archive))
                .containsPattern("lost .*backup of-large")
                .containsPattern("intact .*backup of-small");
        assertRestIsRecovered(archive, "--backup=of-large");
        assertRestIsRecovered(archive, "--table=large");

        try (Stator stator = start("new", directory.resolve("new-archive"));
                DynamoDbClient client = stator.client()) {
            assertThat(
                            DisasterTest.admin(
                                    stator,
                                    0,
                                    "restore-cluster",
                                    "--from=" + archive,
                                    "--accept-loss"))
                    .contains("Restored 1 table and 1 backup", "stator recover --archive");
            assertThat(AccountContents.items(client, "small", null)).hasSize(ITEMS);
            for (var original : originals.entrySet()) {
                Files.write(original.getKey(), original.getValue());
            }
            DisasterTest.admin(stator, 0, "restore-cluster", "--from=" + archive, "--table=large");
            assertThat(AccountContents.items(client, "large", null)).hasSize(ITEMS);
        }
    }

    private void assertRestIsRecovered(Path archive, String choice) throws Exception {
        Path output = directory.resolve("output" + choice);
        String report =
                DisasterTest.run(
                        9,
                        List.of("recover", "--archive=" + archive, choice, "--output=" + output));
        List<KeyRange> lost =
                Pattern.compile("segments (\\d+) to (\\d+)")
                        .matcher(report)
                        .results()
                        .map(found ->
                                new KeyRange(
                                        KeyRange.segment(Integer.parseInt(found.group(1)), SEGMENTS)
                                                .from(),
                                        KeyRange.segment(Integer.parseInt(found.group(2)), SEGMENTS)
                                                .to()))
                        .toList();
        String items;
        try (var file =
                new GZIPInputStream(
                        Files.newInputStream(
                                output.resolve("123456789012/large/data/000001.json.gz")))) {
            items = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (int i = 0; i < ITEMS; i++) {
            PlacementKey key = PlacementKey.of(new dev.stator.model.AttributeValue.S("k" + i));
            assertThat(items.contains("\"k" + i + "\""))
                    .as("k%d after %s", i, report)
                    .isEqualTo(lost.stream().noneMatch(keys -> keys.contains(key)));
        }
        assertThat(items.lines().count()).isBetween(1L, ITEMS - 1L);
    }

    private static void fill(DynamoDbClient client, String table, int itemBytes) {
        new KeyedTable(table, "p").createAndWait(client);
        Random random = new Random(1);
        for (int i = 0; i < ITEMS; i++) {
            byte[] pad = new byte[itemBytes];
            random.nextBytes(pad);
            var item =
                    Map.of(
                            "p",
                            AttributeValue.fromS("k" + i),
                            "pad",
                            AttributeValue.fromB(SdkBytes.fromByteArray(pad)));
            client.putItem(put -> put.tableName(table).item(item));
        }
    }

    private Stator start(String name, Path place) throws Exception {
        return Stator.start(
                directory.resolve(name), Settings.NONE.with(Setting.ARCHIVE, place.toString()));
    }
}
