package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.crash.ServerProgram;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** The choices and refusals of {@code restore-cluster}, and {@code verify}, on a directory. */
class DisasterTest {
    private static final String FIRST = "123456789012";
    private static final String SECOND = "222222222222";
    private static final KeyedTable LATE = new KeyedTable("late", "p");

    @TempDir private static Path directory;

    private static Path archive;
    private static Instant early;
    private static List<String> earlyItems;
    private static List<String> lastContents;
    private static String backup;
    private static Stator stator;

    @BeforeAll
    static void loseACluster() throws Exception {
        archive = directory.resolve("archive");
        Files.writeString(directory.resolve("key"), "5a".repeat(32));
        try (Stator old = start("old", archive);
                DynamoDbClient first = old.client();
                DynamoDbClient second = AccountContents.client(old.endpoint(), SECOND)) {
            AccountContents.createOrders(first, FIRST);
            AccountContents.createOrders(second, SECOND);
            AccountContents.writeOrders(second, "early");
            earlyItems = AccountContents.items(second, AccountContents.ORDERS, null);
            backup = AccountContents.backUp(second, AccountContents.ORDERS, "nightly");
            early = awaitArchived(old, first);
            AccountContents.writeOrders(second, "late");
            AccountContents.writeOrders(first, "late");
            LATE.createAndWait(first);
            var _ = awaitArchived(old, first);
            await().until(() ->
                    AccountContents.items(first, AccountContents.ORDERS, "global").size()
                            == earlyItems.size());
            lastContents = AccountContents.of(first);
        }
        stator = start("new", directory.resolve("new-archive"));
    }

    private static Stator start(String name, Path place) throws Exception {
        return Stator.start(
                directory.resolve(name),
                Settings.NONE
                        .with(Setting.ARCHIVE, place.toString())
                        .with(Setting.ARCHIVE_KEY_FILE, directory.resolve("key").toString()));
    }

    /** Returns the present, once the archive has it. Asking for a window makes the nodes upload. */
    private static Instant awaitArchived(Stator old, DynamoDbClient client) {
        Instant now = Instant.now().plusMillis(1);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> {
                    client.describeContinuousBackups(
                            request -> request.tableName(AccountContents.ORDERS));
                    return AccountContents.hasReached(admin(old, 0, "archive", "--json"), now);
                });
        return now;
    }

    @AfterAll
    static void stop() {
        stator.close();
    }

    static String admin(Stator server, int exitCode, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        List<String> all = new ArrayList<>(List.of("admin"));
        all.addAll(List.of(words));
        all.addAll(List.of("--endpoint", server.endpoint().toString()));
        assertThat(new ToolsCommand(printed, printed).execute(all.toArray(String[]::new)))
                .as(() -> out.toString(UTF_8))
                .isEqualTo(exitCode);
        return out.toString(UTF_8);
    }

    private static String restore(int exitCode, Path from, String... flags) {
        return admin(
                stator,
                exitCode,
                Stream.concat(Stream.of("restore-cluster", "--from=" + from), Stream.of(flags))
                        .toArray(String[]::new));
    }

    static String verify(int exitCode, Path place, String... flags) throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "verify",
                                "--archive=" + place,
                                "--state=" + place.resolveSibling("verify.state")));
        words.addAll(List.of(flags));
        return run(exitCode, words);
    }

    /** Runs a command of the server's program in a process of its own. */
    static String run(int exitCode, List<String> words) throws Exception {
        List<String> command = new ArrayList<>(ServerProgram.current(List.of()));
        command.addAll(words);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(printed).isEqualTo(exitCode);
        return printed;
    }

    private static String keyFlag() {
        return "--archive-key-file=" + directory.resolve("key");
    }

    @Test
    void chosenTablesComeBackAtTheirPointsInTimeAndASecondRunKeepsThem() throws IOException {
        List<Path> before = files(archive);
        try (DynamoDbClient first = stator.client();
                DynamoDbClient second = AccountContents.client(stator.endpoint(), SECOND)) {
            assertThat(restore(0, archive, "--dry-run", "--to=" + early))
                    .contains(
                            "table late: it was created after that time",
                            "lost      all triggers",
                            "table orders: without any triggers",
                            "this restores 2 tables and 1 backup")
                    .doesNotContain("transactions");
            assertThat(first.listTables().tableNames()).isEmpty();

            restore(0, archive, "--to=" + early, "--table=" + SECOND + "/orders");
            assertThat(AccountContents.items(second, AccountContents.ORDERS, null))
                    .isEqualTo(earlyItems);

            assertThat(restore(1, archive)).contains("this cluster has it as of", "--accept-loss");
            assertThat(first.listTables().tableNames()).isEmpty();
            restore(0, archive, "--table=late");
            assertThat(restore(0, archive, "--accept-loss")).contains("Restored 2 tables");
            assertThat(AccountContents.of(first)).isEqualTo(lastContents);
            assertThat(AccountContents.items(second, AccountContents.ORDERS, null))
                    .isEqualTo(earlyItems);

            assertStreamHasOnlyLaterChangesAndItemsExpire(first);
            AccountContents.restore(second, backup, "adopted");
            assertThat(AccountContents.items(second, "adopted", null)).isEqualTo(earlyItems);
            second.deleteBackup(request -> request.backupArn(backup));
        }
        assertThat(files(archive)).isEqualTo(before);
    }

    private static void assertStreamHasOnlyLaterChangesAndItemsExpire(DynamoDbClient client) {
        AttributeValue key = AttributeValue.fromS("expiring");
        AttributeValue past =
                AttributeValue.fromN(Long.toString(Instant.now().getEpochSecond() - 1));
        client.putItem(request ->
                request.tableName(AccountContents.ORDERS)
                        .item(Map.of("p", key, "s", key, "expires", past)));
        String arn =
                client.describeTable(request -> request.tableName(AccountContents.ORDERS))
                        .table()
                        .latestStreamArn();
        try (DynamoDbStreamsClient streams = stator.streams()) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(events(streams, arn))
                                    .containsExactly(OperationType.INSERT, OperationType.REMOVE));
        }
    }

    private static List<OperationType> events(DynamoDbStreamsClient streams, String arn) {
        List<OperationType> events = new ArrayList<>();
        for (Shard shard :
                streams.describeStream(request -> request.streamArn(arn))
                        .streamDescription()
                        .shards()) {
            String iterator =
                    streams.getShardIterator(request ->
                                    request.streamArn(arn)
                                            .shardId(shard.shardId())
                                            .shardIteratorType(ShardIteratorType.TRIM_HORIZON))
                            .shardIterator();
            streams.getRecords(request -> request.shardIterator(iterator))
                    .records()
                    .forEach(record -> events.add(record.eventName()));
        }
        return events;
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }

    @Test
    void backupsAndPointsInTimeInAnEarlierLocationCountWhileItIsReadable() throws Exception {
        Path former = directory.resolve("former");
        Path present = directory.resolve("present");
        String arn;
        Instant good;
        List<String> items;
        try (Stator moved = start("moved", former);
                DynamoDbClient client = moved.client()) {
            AccountContents.createOrders(client, FIRST);
            AccountContents.writeOrders(client, "good");
            items = AccountContents.items(client, AccountContents.ORDERS, null);
            arn = AccountContents.backUp(client, AccountContents.ORDERS, "left");
            // Unlike a living table, a deleted one has no log that the next start archives again.
            LATE.createAndWait(client);
            client.putItem(request ->
                    request.tableName("late").item(Map.of("p", AttributeValue.fromS("kept"))));
            good = awaitArchived(moved, client);
            client.deleteTable(request -> request.tableName("late"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !client.listTables().tableNames().contains("late"));
        }
        Path unmounted = Files.move(former, directory.resolve("unmounted"));
        try (Stator moved = start("moved", present);
                DynamoDbClient client = moved.client()) {
            awaitStatus(client, arn, "CREATING");
            var _ = awaitArchived(moved, client);
            assertThat(verify(1, present, keyFlag()))
                    .containsPattern("lost .* backup left .* is not in");
            assertThat(restore(1, present, "--dry-run"))
                    .containsPattern("lost .* backup left .* is not in");

            Files.move(unmounted, former);
            awaitStatus(client, arn, "AVAILABLE");
            assertThat(verify(0, present, keyFlag()))
                    .contains("it is stored in " + former)
                    .containsPattern("elsewhere .* backup left ");
            AccountContents.restore(client, arn, "again");
            assertThat(AccountContents.items(client, "again", null)).isEqualTo(items);
            admin(moved, 0, "restore", "late", "--to=" + good, "--as=back");
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> AccountContents.items(client, "back", null).size() == 1);
        }
    }

    private static void awaitStatus(DynamoDbClient client, String arn, String status) {
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        client.describeBackup(request -> request.backupArn(arn))
                                .backupDescription()
                                .backupDetails()
                                .backupStatusAsString()
                                .equals(status));
    }

    @Test
    void whatTheArchiveLacksIsNamed() {
        assertThat(restore(1, archive, "--table=none")).contains("the archive has no table none");
        assertThat(restore(1, archive, "--to=2999-01-01T00:00:00Z"))
                .contains("does not have the point in time", "its latest is");
        assertThat(restore(1, directory.resolve("new-archive")))
                .contains("has no archive of another cluster");
        assertThat(restore(1, directory.resolve("none"))).contains("is not a directory");
        assertThat(directory.resolve("none")).doesNotExist();
        assertThat(
                        admin(
                                stator,
                                1,
                                "restore-cluster",
                                "--from=s3://bucket/ at " + stator.endpoint()))
                .contains("can name no other");
    }

    @Test
    void verifyPassesAnIntactArchiveAndNeedsItsKey() throws Exception {
        assertThat(verify(0, archive, keyFlag()))
                .contains("table late", "backup nightly of orders", "The archive is intact");
        assertThat(verify(0, archive, keyFlag(), "--backup=" + backup))
                .contains("intact", earlyItems.size() + " items");
        assertThat(verify(2, archive)).contains("no key file is configured");
    }

    @Test
    void verifyWithOtherKeysDoesNotContinueAnInterruptedRun() throws Exception {
        Path both =
                Files.writeString(
                        directory.resolve("both"), "6b".repeat(32) + "\n" + "5a".repeat(32));
        String state = "--state=" + directory.resolve("keys.state");
        // A run that fails before its verdict keeps its progress.
        List<String> words = List.of("verify", "--archive=" + archive, "--backup=none", state);
        run(1, Stream.concat(words.stream(), Stream.of("--archive-key-file=" + both)).toList());

        assertThat(run(1, Stream.concat(words.stream(), Stream.of(keyFlag())).toList()))
                .contains("starting over");
    }

    @Test
    void damageIsNamedAndStopsTheRestore() throws Exception {
        Path copy = directory.resolve("damaged");
        for (Path file : files(archive)) {
            Files.copy(file, copy.resolve(archive.relativize(file)));
        }
        Path manifest =
                files(copy).stream()
                        .filter(file -> file.toString().contains("/manifests/"))
                        .toList()
                        .getLast();
        Files.write(manifest, new byte[] {1}, StandardOpenOption.APPEND);
        String damage = copy.relativize(manifest) + " is damaged";

        assertThat(verify(1, copy, keyFlag())).contains(damage, "The cluster can be restored to");
        assertThat(restore(1, copy)).contains(damage).doesNotContain("Restoring");
    }
}
