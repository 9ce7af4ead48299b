package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.BackupSummary;

/**
 * The archive of each release stays readable, with its data directory and without. It has the items
 * of {@link ReleasedDirectoryTest}, and this history:
 *
 * <pre>
 * released   items 0-9 and 50, backup "first", 50 is deleted, 10-19 in a transaction
 * deleted    items 0-4, backup "kept", 5-7, the table is deleted and leaves a system backup
 * restored   from "kept"; then the server restarts
 * released   items 20-29, backup "second", 30-39 in log objects that are uncompacted; kill -9
 * </pre>
 *
 * The writer's clock was 400 days behind. So every period of retention is over, and the tests do
 * not depend on the day on which they run.
 */
@ParameterizedClass(name = "{1}")
@CsvSource({
    "9, a3c292c0, 2025-11-24T04:38:26.196Z, 2025-11-24T04:38:50.256Z",
    "10, 1ba1ada7, 2025-11-26T15:17:51.100Z, 2025-11-26T15:18:23.436Z"
})
class ReleasedArchiveTest {
    private static final Map<String, List<Integer>> BACKUPS =
            Map.of(
                    "first",
                    List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 50),
                    "kept",
                    below(5),
                    "second",
                    below(30));

    private final Path directory;
    private final Path archive;
    private final String releasedData;
    private final String beforeDeletion;
    private final String latestRestorable;

    ReleasedArchiveTest(
            int level,
            String commit,
            String beforeDeletion,
            String latestRestorable,
            @TempDir Path directory)
            throws IOException {
        this.directory = directory;
        this.beforeDeletion = beforeDeletion;
        this.latestRestorable = latestRestorable;
        releasedData = "/released/format-%d-%s.zip".formatted(level, commit);
        archive = directory.resolve("archive");
        ReleasedDirectoryTest.unpack("/released/archive-" + commit + ".zip", archive);
    }

    @Test
    void itsClusterGoesOnWithItAndRestoresOldAndNewBackups() throws Exception {
        ReleasedDirectoryTest.unpack(releasedData, directory.resolve("data"));
        try (Stator stator = start();
                DynamoDbClient client = stator.client()) {
            assertHas(client, "released", below(40));
            assertHas(client, "restored", below(5));
            assertBackupsRestore(client);
            client.putItem(put -> put.tableName("released").item(ReleasedDirectoryTest.item(40)));
            AccountContents.restore(
                    client, AccountContents.backUp(client, "released", "third"), "third");
            assertHas(client, "third", below(41));
            assertThat(DisasterTest.admin(stator, 0, "jobs")).contains("third");
            assertThat(DisasterTest.admin(stator, 0, "archive")).doesNotContain("was left");
            DisasterTest.admin(stator, 0, "health", "--wait=60");
        }
        assertThat(DisasterTest.verify(0, archive))
                .contains("backup first", "backup third", "The archive is intact");
    }

    @Test
    void verifyReadsItAndTheSystemBackup() throws Exception {
        assertThat(DisasterTest.verify(0, archive))
                .contains(
                        "backup first",
                        "backup kept",
                        "backup second",
                        "The archive is intact",
                        latestRestorable);
        assertThat(DisasterTest.verify(0, archive, "--backup=deleted$DeletedTableBackup"))
                .contains("intact", " 8 items");
    }

    @Test
    void aNewClusterRestoresItsTablesAndAdoptsItsBackups() throws Exception {
        try (Stator stator = start();
                DynamoDbClient client = stator.client()) {
            assertThat(DisasterTest.admin(stator, 0, "restore-cluster", "--from=" + archive))
                    .contains("Restored 2 tables and 3 backups");
            assertHas(client, "released", below(40));
            assertHas(client, "restored", below(5));
            assertThat(ReleasedDirectoryTest.read(client, "by-local")).hasSize(40);
            assertThat(ReleasedDirectoryTest.read(client, "by-global")).hasSize(30);
            assertBackupsRestore(client);

            DisasterTest.admin(
                    stator,
                    0,
                    "restore-cluster",
                    "--from=" + archive,
                    "--table=deleted",
                    "--to=" + beforeDeletion);
            assertHas(client, "deleted", below(8));
            DisasterTest.admin(stator, 0, "health", "--wait=60");
        }
    }

    private Stator start() throws Exception {
        return Stator.start(
                directory.resolve("data"), Settings.NONE.with(Setting.ARCHIVE, archive.toString()));
    }

    private static void assertBackupsRestore(DynamoDbClient client) {
        List<BackupSummary> backups =
                await().atMost(Duration.ofMinutes(1))
                        .until(
                                () -> client.listBackups().backupSummaries(),
                                all ->
                                        all.stream()
                                                .allMatch(it ->
                                                        it.backupStatus()
                                                                == BackupStatus.AVAILABLE));
        assertThat(backups)
                .map(BackupSummary::backupName)
                .containsExactlyInAnyOrderElementsOf(BACKUPS.keySet());
        for (BackupSummary backup : backups) {
            AccountContents.restore(client, backup.backupArn(), backup.backupName());
            assertHas(
                    client,
                    backup.backupName(),
                    Objects.requireNonNull(BACKUPS.get(backup.backupName())));
        }
    }

    private static List<Integer> below(int end) {
        return IntStream.range(0, end).boxed().toList();
    }

    private static void assertHas(DynamoDbClient client, String table, List<Integer> numbers) {
        assertThat(ReleasedDirectoryTest.read(client, table, ""))
                .as(table)
                .isEqualTo(numbers.stream().map(ReleasedDirectoryTest::item).toList());
    }
}
