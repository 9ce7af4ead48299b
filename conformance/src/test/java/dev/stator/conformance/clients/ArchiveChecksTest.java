package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.DisasterTest.admin;
import static dev.stator.conformance.clients.DisasterTest.verify;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** The checks on which an operator deletes a place, or believes that nothing is lost. */
class ArchiveChecksTest {
    @TempDir private Path directory;

    private Stator start(Path place) throws Exception {
        return Stator.start(
                directory.resolve("data"), Settings.NONE.with(Setting.ARCHIVE, place.toString()));
    }

    private static String backUp(DynamoDbClient client, String table) {
        new KeyedTable(table, "p").createAndWait(client);
        put(client, table, "before");
        String arn = AccountContents.backUp(client, table, "of-" + table);
        // A new full copy of an unchanged partition would repair the backup.
        put(client, table, "after");
        return arn;
    }

    private static void put(DynamoDbClient client, String table, String value) {
        Map<String, AttributeValue> item =
                Map.of("p", AttributeValue.fromS("a"), "v", AttributeValue.fromS(value));
        client.putItem(put -> put.tableName(table).item(item));
    }

    private String archiveIn(Path place) throws Exception {
        try (Stator stator = start(place);
                DynamoDbClient client = stator.client()) {
            return backUp(client, "orders");
        }
    }

    private static List<Path> files(Path root, String part) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains(part))
                    .toList();
        }
    }

    private static void copy(Path from, Path to, Predicate<String> isCopied) throws IOException {
        for (Path file : files(from, "")) {
            if (isCopied.test(file.toString())) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** The parts of the list of tables are stored twice, and those of other tables once. */
    private static boolean isTableData(String file) {
        return file.contains("/layers/")
                && !file.endsWith(".copy")
                && !Files.exists(Path.of(file + ".copy"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"half", "nested", "objects"})
    void aBadCopyFailsTheCheckUntilItIsCompleted(String mistake) throws Exception {
        Path old = directory.resolve("old");
        Path moved = directory.resolve("new");
        String backup = archiveIn(old);
        switch (mistake) {
            case "half" -> copy(old, moved, file -> !file.contains("/manifests/"));
            case "nested" -> copy(old, moved.resolve("old"), _ -> true);
            default -> copy(old, moved, file -> !isTableData(file));
        }
        try (Stator stator = start(moved);
                DynamoDbClient client = stator.client()) {
            assertThat(admin(stator, 1, "archive-check", moved.toString()))
                    .contains(mistake.equals("objects") ? "is lost" : old + " is still needed");
            assertThat(admin(stator, 1, "archive-check", old.toString()))
                    .contains("the cluster archives in " + moved);

            copy(old, moved, file -> !mistake.equals("objects") || isTableData(file));
            assertThat(admin(stator, 0, "archive-check", moved + "/")).startsWith("complete");

            Files.move(old, directory.resolve("deleted"));
            AccountContents.restore(client, backup, "again");
            assertThat(AccountContents.items(client, "again", null)).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void verifyPassesOnceALossIsAcceptedAndFailsAtTheNext(boolean losesManifests) throws Exception {
        Path archive = directory.resolve("archive");
        archiveIn(archive);
        for (Path file : files(archive, losesManifests ? "/manifests/" : "/layers/")) {
            if (losesManifests || isTableData(file.toString())) {
                Files.write(file, new byte[30]);
            }
        }
        try (Stator stator = start(archive);
                DynamoDbClient client = stator.client()) {
            admin(stator, 1, "archive-check", archive.toString());
            // A check that is still running may find a further loss.
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        admin(stator, 0, "accept-loss", "--all");
                        admin(stator, 0, "health");
                    });
            // A backup is available only once the archive has all records before its own.
            backUp(client, "later");
            assertThat(verify(0, archive)).contains("The archive is intact");

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> {
                        for (Path file : files(archive, "/layers/")) {
                            if (isTableData(file.toString())) {
                                Files.delete(file);
                            }
                        }
                        return ScrubbedCluster.admin(
                                        stator, "archive-check", archive.toString(), "--wait=2")
                                .text()
                                .contains("'of-later' of table 'later' is lost");
                    });
            assertThat(admin(stator, 1, "health")).contains("'of-later'");
            assertThat(verify(1, archive)).containsPattern("lost .*backup of-later");
        }
    }

    @Test
    void verifyMissesNoTableThatTheDefaultArchiveDoesNotTake() throws Exception {
        try (Stator stator = Stator.start(directory.resolve("data"));
                DynamoDbClient client = stator.client()) {
            new KeyedTable("scratch", "p").createAndWait(client);
            backUp(client, "kept");
        }
        assertThat(verify(0, directory.resolve("data/archive")))
                .containsPattern("left out .* table scratch")
                .containsPattern("intact .* table kept");
    }
}
