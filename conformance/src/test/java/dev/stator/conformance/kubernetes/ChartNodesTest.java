package dev.stator.conformance.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.crash.Minio;
import dev.stator.conformance.crash.S3Process;
import dev.stator.conformance.crash.ServerProgram;
import dev.stator.conformance.kubernetes.Kubelet.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;

/** The rendered configuration and start script run real nodes, with TLS, keys and an archive. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Each pod needs a loopback address")
class ChartNodesTest {
    private static final String RELEASE = "shop-db";
    private static final List<String> FIRST = List.of("shop-db-a-0", "shop-db-b-0", "shop-db-c-0");
    private static final String ADDED = "shop-db-b-1";
    private static final String SECRET = "a-secret-of-the-test";
    private static final KeyedTable TABLE = new KeyedTable("orders", "id");

    private final Path directory;
    private final Chart chart;
    private final Kubelet kubelet;
    private final List<String> javaOptions;
    private final Map<Pod, Process> running = new LinkedHashMap<>();

    ChartNodesTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        this.directory = directory;
        chart = new Chart(directory);
        kubelet = new Kubelet(directory);
        javaOptions =
                List.of(
                        "-Xmx384m",
                        "-Dstator.archiveUploadMillis=1000",
                        "-Dstator.archiveSettleMillis=1000",
                        "-Djdk.net.hosts.file=" + kubelet.hosts());
    }

    @Test
    void thePodsFormAClusterThatAnAddedPodJoins() throws Exception {
        try (Minio minio = new Minio(directory.resolve("minio"));
                kubelet) {
            Manifest manifest = render(minio, "config: {strict: true, region: us-east-1}");
            Pod first = form(manifest, ServerProgram.current(javaOptions));
            backUp(first);
            assertThat(directory.resolve("minio/data/archive/stator")).isNotEmptyDirectory();

            certify(List.of(ADDED));
            Pod added = kubelet.create(manifest, ADDED);
            running.put(added, added.start());
            assertServes(added);
        }
    }

    @Test
    void theReleasedBuildStartsWithoutTheShutdownDelay() throws Exception {
        try (Minio minio = new Minio(directory.resolve("minio"));
                kubelet) {
            form(
                    render(minio, "shutdownDelay: 0"),
                    ServerProgram.released(ServerProgram.classesOf("1ba1ada7"), javaOptions));
        }
    }

    private Manifest render(Minio minio, String values) throws Exception {
        Manifest manifest =
                chart.render(
                        RELEASE,
                        "archive: {endpoint: '%s'}\n%s".formatted(minio.endpoint(), values));
        // Without this key, the nodes would call Amazon.
        assertThat(manifest.configuration(RELEASE).path("archiveEndpoint").asString())
                .isEqualTo(minio.endpoint().toString());
        return manifest;
    }

    /** Creates the Secrets, starts the first pods, writes an item, and returns one of the pods. */
    private Pod form(Manifest manifest, List<String> program) throws Exception {
        kubelet.program("stator", program.stream().collect(joining("' '", "exec '", "' \"$@\"")));
        Files.writeString(
                kubelet.secret("keys").resolve("credentials.yaml"),
                """
                credentials:
                  - {accessKeyId: shop, secretAccessKey: %s, account: "123456789012",
                     policies: [{Statement: {Effect: Allow, Action: "dynamodb:*", Resource: "*"}}]}
                ...
                """
                        .formatted(SECRET));
        Path bucket = kubelet.secret("bucket");
        Files.writeString(bucket.resolve("AWS_ACCESS_KEY_ID"), S3Process.USER);
        Files.writeString(bucket.resolve("AWS_SECRET_ACCESS_KEY"), S3Process.PASSWORD);
        Files.writeString(bucket.resolve("AWS_REGION"), "us-east-1");
        certify(FIRST);
        List<Pod> pods =
                List.of(
                        kubelet.create(manifest, FIRST.get(0)),
                        kubelet.create(manifest, FIRST.get(1)),
                        kubelet.create(manifest, FIRST.get(2)));
        for (Pod pod : pods) {
            running.put(pod, pod.start());
        }
        for (Pod pod : pods) {
            awaitReady(pod);
        }
        try (DynamoDbClient client = client(pods.getFirst(), SECRET)) {
            TABLE.createAndWait(client);
            client.putItem(
                    it -> it.tableName(TABLE.name()).item(Map.of("id", AttributeValue.fromS("1"))));
        }
        assertServes(pods.getLast());
        return pods.getFirst();
    }

    /** Adds the pods' certificates to the Secret, which never gets the authority's key. */
    private void certify(List<String> pods) throws Exception {
        new Tool(directory, ServerProgram.current(List.of()))
                .with("certificates")
                .run(pods.toArray(String[]::new));
        try (var files = Files.newDirectoryStream(directory.resolve("certificates"))) {
            for (Path file : files) {
                Path entry = kubelet.secret("certificates").resolve(file.getFileName());
                if (!file.endsWith("authority.key") && !Files.exists(entry)) {
                    Files.copy(file, entry);
                }
            }
        }
    }

    private void assertServes(Pod pod) throws IOException {
        awaitReady(pod);
        try (DynamoDbClient client = client(pod, SECRET);
                DynamoDbClient stranger = client(pod, "another-secret")) {
            whileAllRun()
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .untilAsserted(() -> assertThat(TABLE.storedKeys(client)).containsExactly("1"));
            assertThatThrownBy(stranger::listTables).hasMessageContaining("signature");
        }
        assertThat(get(pod.url("metrics").resolve("/metrics")))
                .containsPattern("stator_rpc_connections\\{.*tls=\"true\".*} [1-9]")
                .doesNotContainPattern("stator_rpc_connections\\{.*tls=\"false\".*} [1-9]");
        assertThat(pod.file("/data/stator")).isNotEmptyDirectory();
    }

    private void backUp(Pod pod) {
        try (DynamoDbClient client = client(pod, SECRET)) {
            String arn =
                    client.createBackup(it -> it.tableName(TABLE.name()).backupName("first"))
                            .backupDetails()
                            .backupArn();
            whileAllRun()
                    .until(
                            () ->
                                    client.describeBackup(it -> it.backupArn(arn))
                                            .backupDescription()
                                            .backupDetails()
                                            .backupStatus(),
                            BackupStatus.AVAILABLE::equals);
        }
    }

    private void awaitReady(Pod pod) {
        whileAllRun()
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> get(pod.readinessProbe()));
    }

    private ConditionFactory whileAllRun() {
        return await().atMost(Duration.ofMinutes(3))
                .failFast(() -> {
                    for (Map.Entry<Pod, Process> pod : running.entrySet()) {
                        assertThat(pod.getValue().isAlive()).as(pod.getKey().log()).isTrue();
                    }
                });
    }

    private static String get(URI url) throws IOException {
        try (InputStream body = url.toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    private static DynamoDbClient client(Pod pod, String secret) {
        return DynamoDbClient.builder()
                .endpointOverride(pod.url("http"))
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create("shop", secret)))
                .build();
    }
}
