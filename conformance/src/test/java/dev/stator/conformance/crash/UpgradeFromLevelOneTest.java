package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.crash.RollingRestarts.Start;
import java.io.IOException;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;

/**
 * A cluster of the first release, with a global index, is upgraded node by node under load, goes
 * back while its feature level is held, and is upgraded for good. On the way its nodes change to
 * TLS between each other: first they take it, then they require it. The archive holds the classes
 * of the first release (b09be5c); its libraries are those of this version.
 */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UpgradeFromLevelOneTest {
    private static final KeyedTable TABLE = new KeyedTable("upgrades", "p");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int WRITES = 5;
    private static final String INDEX = "by-key";
    private static final String TLS = "rpcTls: {certificates: certificates}";
    private static final String TLS_OR_PLAIN =
            "rpcTls: {certificates: certificates, required: false}";

    private final ThreeProcesses cluster;
    private final Path released;

    UpgradeFromLevelOneTest(@TempDir Path directory) throws IOException, URISyntaxException {
        cluster = new ThreeProcesses(directory);
        released = ServerProgram.classesOf("first");
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private void replaceEach(Writers writers, Start start) throws Exception {
        for (String name : ThreeProcesses.NAMES) {
            cluster.kill(name);
            start.start(name);
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
        }
    }

    private boolean hasStream(DynamoDbClient client) {
        return client.describeTable(request -> request.tableName(TABLE.name()))
                        .table()
                        .streamSpecification()
                != null;
    }

    private void setStream(DynamoDbClient client) {
        client.updateTable(update ->
                update.tableName(TABLE.name())
                        .streamSpecification(stream ->
                                stream.streamEnabled(true)
                                        .streamViewType(StreamViewType.KEYS_ONLY)));
    }

    private static void addIndex(DynamoDbClient client) {
        CreateGlobalSecondaryIndexAction index =
                CreateGlobalSecondaryIndexAction.builder()
                        .indexName(INDEX)
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName(TABLE.key())
                                        .keyType(KeyType.HASH)
                                        .build())
                        .projection(keys -> keys.projectionType(ProjectionType.KEYS_ONLY))
                        .build();
        AttributeDefinition key =
                AttributeDefinition.builder()
                        .attributeName(TABLE.key())
                        .attributeType(ScalarAttributeType.S)
                        .build();
        client.updateTable(update ->
                update.tableName(TABLE.name())
                        .attributeDefinitions(key)
                        .globalSecondaryIndexUpdates(
                                GlobalSecondaryIndexUpdate.builder().create(index).build()));
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(SdkException.class)
                .until(() -> !indexedKeys(client).isEmpty());
    }

    private static Set<String> indexedKeys(DynamoDbClient client) {
        return client
                .scanPaginator(scan -> scan.tableName(TABLE.name()).indexName(INDEX))
                .items()
                .stream()
                .map(entry -> Objects.requireNonNull(entry.get(TABLE.key())).s())
                .collect(Collectors.toSet());
    }

    /** Whether a client of TLS that has no certificate is disconnected without a byte. */
    private boolean requiresServerName(String name) throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer clientHello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), clientHello);
        try (Socket socket = new Socket()) {
            socket.connect(cluster.rpc(name));
            socket.getOutputStream().write(clientHello.array(), 0, clientHello.position());
            return socket.getInputStream().read() < 0;
        }
    }

    /** Restarts the nodes of the highest level in turn, and returns the keys written meanwhile. */
    private Set<String> requireTlsWithoutAFailedRequest() throws Exception {
        RollingRestarts restarts = new RollingRestarts(cluster, TABLE);
        try {
            restarts.awaitLevelNine();
            restarts.restart(ThreeProcesses.NAMES, name -> cluster.startWith(name, TLS));
            return restarts.finish();
        } finally {
            restarts.stop();
        }
    }

    @Test
    void aClusterOfTheFirstReleaseIsUpgradedAndRolledBackUnderLoad() throws Exception {
        for (String name : ThreeProcesses.NAMES) {
            cluster.startReleased(name, released);
        }
        cluster.makeCertificates();
        cluster.createTable(TABLE);
        Writers writers = new Writers(TABLE, cluster, 1);
        try (DynamoDbClient client = cluster.client("gamma")) {
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
            addIndex(client);
            replaceEach(
                    writers, name -> cluster.startWith(name, "featureLevel: 1\n" + TLS_OR_PLAIN));
            assertThatThrownBy(() -> setStream(client))
                    .isInstanceOf(DynamoDbException.class)
                    .hasMessageContaining("not available before all nodes");

            replaceEach(writers, name -> cluster.startReleased(name, released));
            replaceEach(writers, name -> cluster.startWith(name, TLS_OR_PLAIN));
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .until(() -> {
                        if (!hasStream(client)) { // A call whose answer was lost may have set it.
                            setStream(client);
                        }
                        return true;
                    });
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
            writers.stop();
            Set<String> written = new HashSet<>(writers.acknowledged());
            written.addAll(requireTlsWithoutAFailedRequest());
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .untilAsserted(() -> {
                        assertThat(TABLE.storedKeys(client)).containsAll(written);
                        assertThat(indexedKeys(client)).containsAll(written);
                    });
            for (String name : ThreeProcesses.NAMES) {
                assertThat(requiresServerName(name)).as(name).isTrue();
            }

            cluster.kill("alpha");
            cluster.startReleased("alpha", released);
            assertThat(cluster.ends("alpha")).isTrue();
            assertThat(cluster.output("alpha")).contains("written by another version of Stator");
            client.putItem(put ->
                    put.tableName(TABLE.name()).item(Map.of("p", AttributeValue.fromS("after"))));
        } finally {
            writers.stop();
        }
    }
}
