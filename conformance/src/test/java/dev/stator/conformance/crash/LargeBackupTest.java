package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A table that is larger than the memory of a node is backed up, verified and restored. The leader
 * of the control plane is killed during the backup and during the restore. A failed run leaves its
 * directory, with the logs of the nodes.
 */
@Tag("soak")
class LargeBackupTest {
    private static final int ITEMS = Integer.getInteger("stator.items", 2_000_000);
    private static final long SEED = Long.getLong("stator.seed", 1);
    private static final List<String> PROGRAM = ServerProgram.withMemory("1g");
    private static final KeyedTable TABLE = new KeyedTable("large", "p");
    private static final String TARGET = "restored";

    /** A step fails after this time without progress. */
    private static final Duration STALL_MAX = Duration.ofMinutes(10);

    private final Path directory;
    private final ThreeProcesses cluster;

    LargeBackupTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        this.directory = directory;
        cluster = new ThreeProcesses(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    @Test
    void theRestoredTableIsEqual() throws Exception {
        System.out.printf("-Dstator.items=%d -Dstator.seed=%d in %s%n", ITEMS, SEED, directory);
        for (String name : ThreeProcesses.NAMES) {
            start(name);
        }
        awaitHealth();
        cluster.createTable(TABLE);
        NumberedItems items = new NumberedItems(cluster, ITEMS, SEED);
        try (DynamoDbClient client = cluster.clientBuilder("beta").build()) {
            long beganNanos = System.nanoTime();
            items.write(TABLE.name());
            beganNanos = printRate("BatchWriteItem", beganNanos);
            String backup = backUp(client);
            beganNanos = printRate("backup, with a kill", beganNanos);
            assertThat(verify()).contains("backup nightly of large", "The archive is intact");
            assertThat(verify("--backup=" + backup).replace(",", ""))
                    .contains(" " + ITEMS + " items");
            beganNanos = printRate("verify of archive and backup", beganNanos);
            restore(client, backup);
            beganNanos = printRate("restore, with a kill", beganNanos);
            items.assertAreAllOf(TARGET);
            printRate("comparison", beganNanos);
            awaitHealth();
        }
    }

    private void start(String name) throws IOException {
        cluster.startWith(name, PROGRAM, "archive: " + directory.resolve("archive"));
    }

    private String backUp(DynamoDbClient client) throws Exception {
        String arn =
                client.createBackup(it -> it.tableName(TABLE.name()).backupName("nightly"))
                        .backupDetails()
                        .backupArn();
        long calledMillis = System.currentTimeMillis();
        restartLeader();
        awaitWhileRising(
                "the backup",
                () -> Math.min(calledMillis, archivedMillis()),
                () ->
                        client.describeBackup(it -> it.backupArn(arn))
                                        .backupDescription()
                                        .backupDetails()
                                        .backupStatus()
                                == BackupStatus.AVAILABLE);
        return arn;
    }

    private long archivedMillis() {
        return listed("archive", "Tables")
                .flatMap(table -> table.findValues("Latest").stream())
                .mapToLong(time -> Instant.parse(time.asString()).toEpochMilli())
                .min()
                .orElse(0);
    }

    private String verify(String... flags) throws Exception {
        List<String> command = new ArrayList<>(PROGRAM);
        command.addAll(
                List.of(
                        "verify",
                        "--archive=" + directory.resolve("archive"),
                        "--state=" + directory.resolve("verify.state")));
        command.addAll(List.of(flags));
        Path report = directory.resolve("verify.out");
        Path progress = directory.resolve("verify.err");
        Process process =
                new ProcessBuilder(command)
                        .redirectOutput(report.toFile())
                        .redirectError(progress.toFile())
                        .start();
        try {
            awaitWhileRising(
                    "verify",
                    () -> (long) Set.copyOf(Files.readAllLines(progress)).size(),
                    () -> !process.isAlive());
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue())
                .as(Files.readString(progress) + Files.readString(report))
                .isZero();
        return Files.readString(report);
    }

    private void restore(DynamoDbClient client, String backup) throws Exception {
        long beganNanos = System.nanoTime();
        client.restoreTableFromBackup(it -> it.backupArn(backup).targetTableName(TARGET));
        awaitWhileRising(
                "half of the restore", this::restoredItems, () -> restoredItems() >= ITEMS / 2);
        printRate("restore, up to the kill", restoredItems(), beganNanos);
        restartLeader();
        awaitWhileRising(
                "the restore",
                this::restoredItems,
                () ->
                        client.describeTable(it -> it.tableName(TARGET)).table().tableStatus()
                                == TableStatus.ACTIVE);
    }

    private long restoredItems() {
        List<JsonNode> jobs = listed("jobs", "Jobs").toList();
        assertThat(jobs).noneMatch(job -> job.path("State").asString().equals("FAILED"));
        return jobs.stream().mapToLong(job -> job.path("Items").asLong()).sum();
    }

    /** Kills the node that runs the archiver and the jobs, and starts it again. */
    private void restartLeader() throws IOException, InterruptedException {
        String leader =
                awaitLong("a leader")
                        .until(
                                () ->
                                        listed("groups", "Groups")
                                                .filter(group ->
                                                        group.path("Group").asString().equals("1"))
                                                .map(group -> group.path("Leader").asString(""))
                                                .findFirst()
                                                .orElse(""),
                                ThreeProcesses.NAMES::contains);
        cluster.kill(leader);
        start(leader);
    }

    /** Returns a list of {@code stator admin}; nothing while the cluster does not answer. */
    private Stream<JsonNode> listed(String command, String member) {
        String printed = cluster.tool("admin", command, "--json");
        return printed.startsWith("{")
                ? JsonMapper.shared().readTree(printed).required(member).valueStream()
                : Stream.empty();
    }

    private void awaitHealth() {
        awaitLong("health")
                .until(() -> cluster.tool("admin", "health"), it -> it.startsWith("healthy"));
    }

    private void awaitWhileRising(String what, Callable<Long> progress, Callable<Boolean> isDone) {
        AtomicLong reached = new AtomicLong();
        while (reached.get() < Long.MAX_VALUE) {
            reached.set(
                    awaitLong(what)
                            .until(
                                    () -> isDone.call() ? Long.MAX_VALUE : progress.call(),
                                    now -> now > reached.get()));
        }
    }

    private ConditionFactory awaitLong(String what) {
        return await(what)
                .atMost(STALL_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(SdkException.class)
                .failFast(
                        "a node has ended; see its log in " + directory,
                        () -> !ThreeProcesses.NAMES.stream().allMatch(cluster::isAlive));
    }

    private static long printRate(String step, long beganNanos) {
        printRate(step, ITEMS, beganNanos);
        return System.nanoTime();
    }

    private static void printRate(String step, long items, long beganNanos) {
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%s: %,d items in %.0f s, %,.0f a second%n",
                step,
                items,
                seconds,
                items / seconds);
    }
}
