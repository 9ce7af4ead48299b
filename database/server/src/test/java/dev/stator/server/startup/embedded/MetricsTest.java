package dev.stator.server.startup.embedded;

import static dev.stator.server.startup.launch.ApiCalls.call;
import static dev.stator.server.startup.launch.ApiCalls.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.process.ClusterLauncher;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In the texts, ' stands for ". */
class MetricsTest {
    private static final String CREATE =
            "{'TableName':'songs','BillingMode':'PAY_PER_REQUEST',"
                    + "'AttributeDefinitions':[{'AttributeName':'a','AttributeType':'S'}],"
                    + "'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}],"
                    + "'GlobalSecondaryIndexes':[{'IndexName':'again',"
                    + "'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}],"
                    + "'Projection':{'ProjectionType':'ALL'}}]}";

    private final HttpClient client = HttpClient.newHttpClient();

    private HttpResponse<String> send(HttpRequest request)
            throws IOException, InterruptedException {
        return client.send(request, BodyHandlers.ofString());
    }

    private String metrics(RunningServer server) throws IOException, InterruptedException {
        InetSocketAddress address = server.metricsAddress().orElseThrow();
        return send(HttpRequest.newBuilder(uri(address, "/metrics")).build()).body();
    }

    @Test
    void storesOnDiskTellOfTheirGetsAndCompactions(@TempDir Path directory) throws Exception {
        EmbeddedConfig config =
                new EmbeddedConfig(
                        new Endpoint("127.0.0.1", 0),
                        new DataLocation.Directory(directory),
                        ClientAccess.OPEN,
                        Settings.NONE.with(Setting.METRICS, "0"));
        try (RunningServer server = new ClusterLauncher().start(config)) {
            call(server, "CreateTable", CREATE);

            assertThat(metrics(server))
                    .containsPattern("stator_store_gets_total\\{node=\"node-.\"} [1-9]")
                    .containsPattern("stator_store_get_cache_hits_total\\{node=\"node-.\"} [1-9]")
                    .containsPattern("stator_memory_budget_bytes [1-9]")
                    .containsPattern("stator_scrub_age_seconds\\{node=\"node-a\"} \\d")
                    .contains("stator_scrub_findings{kind=\"wrong\",node=\"node-b\"} 0.0")
                    .contains("stator_store_get_read_bytes_total{node=\"node-a\"} 0.0")
                    .contains("stator_store_stall_seconds_total{node=\"node-b\"} 0.0")
                    .contains("stator_store_pending_compaction_bytes{node=\"node-c\"} 0.0");
        }
    }

    @Test
    void aSurvivorClaimsNoLeadershipAndNoMemberWithoutLag() throws Exception {
        EmbeddedConfig config =
                new EmbeddedConfig(
                        new Endpoint("127.0.0.1", 0),
                        new DataLocation.InMemory(),
                        ClientAccess.OPEN,
                        Settings.NONE.with(Setting.METRICS, "0"));
        try (EmbeddedCluster server = (EmbeddedCluster) new ClusterLauncher().start(config)) {
            call(server, "CreateTable", CREATE);
            await().untilAsserted(() ->
                    assertThat(metrics(server))
                            .contains(
                                    "stator_quorum{node=\"node-a\"} 1.0",
                                            "stator_replicas_leaderless{node=\"node-a\"} 0.0",
                                    "stator_replicas_incomplete{node=\"node-a\"} 0.0",
                                            "stator_members_absent{node=\"node-a\"} 0.0"));

            server.nodes().stream()
                    .filter(node -> !node.name().equals("node-a"))
                    .forEach(node -> node.fail(new IOException("planted")));

            await().untilAsserted(() ->
                    assertThat(metrics(server))
                            .contains(
                                    "stator_groups_led{node=\"node-a\"} 0.0",
                                    "stator_nodes_unheard{node=\"node-a\"} 2.0")
                            .containsPattern("stator_replicas_leaderless\\{node=\"node-a\"} [1-9]")
                            .containsPattern("stator_members_absent\\{node=\"node-a\"} [1-9]")
                            .containsPattern(
                                    "stator_replica_lag_entries\\{member=\"b\",node=\"node-a\"} [1-9]"));
        }
    }

    @Test
    void requestsReplicasAndIndexesAreReported() throws Exception {
        EmbeddedConfig config =
                new EmbeddedConfig(
                        new Endpoint("127.0.0.1", 0),
                        new DataLocation.InMemory(),
                        ClientAccess.OPEN,
                        Settings.NONE.with(Setting.METRICS, "0"));
        try (RunningServer server = new ClusterLauncher().start(config)) {
            call(server, "CreateTable", CREATE);
            call(server, "CreateTable", CREATE);

            assertThat(metrics(server))
                    .contains("# TYPE stator_request_duration_seconds histogram")
                    .contains(
                            "stator_request_duration_seconds_count{operation=\"CreateTable\",outcome=\"success\"}"
                                    + " 1\n")
                    .contains(
                            "stator_request_duration_seconds_count{operation=\"CreateTable\",outcome=\"refused\"}"
                                    + " 1\n")
                    .contains("stator_replicas{node=\"node-a\"}")
                    .contains(
                            "stator_node_place{member=\"a\",node=\"node-a\",rack=\"\",zone=\"a\"} 1.0")
                    .contains("stator_replica_lag_entries{member=\"b\",node=\"node-a\"}")
                    .contains(
                            "stator_group_changes_total{change=\"log_replica_added\",node=\"node-a\"} 0.0")
                    .contains("stator_log_replicas{node=\"node-a\"} 0.0")
                    .contains("stator_node_load{node=\"node-a\"}")
                    .doesNotContain("stator_disk_free_bytes{")
                    .contains("stator_change_log_bytes{node=\"node-a\"}")
                    .contains("stator_change_log_files{node=\"node-a\"}")
                    .contains("stator_change_log_age_seconds{node=\"node-a\"}")
                    .containsPattern("\\njvm_memory_used_bytes\\{area=\"heap\"} [1-9]")
                    .containsPattern("\\njvm_gc_collection_seconds_count\\{gc=\"[^\"]+\"} [0-9]")
                    .containsPattern("\\nprocess_cpu_seconds_total [0-9]")
                    .containsPattern("\\nprocess_open_fds [1-9]")
                    .containsPattern("\\njvm_threads_current [1-9]");
            String lag = "{account=\"123456789012\",index=\"again\",table=\"songs\"} 0.0\n";
            await().untilAsserted(() ->
                    assertThat(metrics(server))
                            .contains("stator_index_lag_seconds" + lag)
                            .contains("stator_index_lag_bytes" + lag));
            assertThatTablesAreMetered(server);
            InetSocketAddress address = server.metricsAddress().orElseThrow();
            assertThat(send(HttpRequest.newBuilder(uri(address, "/")).build()).statusCode())
                    .isEqualTo(404);
        }
    }

    private void assertThatTablesAreMetered(RunningServer server) throws Exception {
        String put =
                "{'TableName':'songs','Item':{'a':{'S':'1'},'until':{'N':'%d'}},'ConditionExpression':'attribute_not_exists(a)'}"
                        .formatted(Instant.now().getEpochSecond() - 1);
        call(server, "PutItem", put);
        call(server, "PutItem", put);
        call(server, "Scan", "{'TableName':'songs'}");
        call(
                server,
                "CreateTable",
                "{'TableName':'paid','ProvisionedThroughput':{'ReadCapacityUnits':7,'WriteCapacityUnits':5},"
                        + "'AttributeDefinitions':[{'AttributeName':'a','AttributeType':'S'}],'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}],"
                        + "'Tags':[{'Key':'stator:throttling','Value':'always'}]}");
        call(server, "GetItem", "{'TableName':'paid','Key':{'a':{'S':'1'}}}");
        call(
                server,
                "UpdateTimeToLive",
                "{'TableName':'songs','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'until'}}");

        await().untilAsserted(() ->
                assertThat(
                                metrics(server)
                                        .replace('"', '\'')
                                        .replace("account='123456789012',", ""))
                        .contains(
                                "stator_table_consumed_units_total{access='write',index='',table='songs'} 2.0",
                                "stator_table_consumed_units_total{access='write',index='again',table='songs'} 1.0",
                                "stator_table_requests_total{operation='PutItem',outcome='refused',table='songs'} 1.0",
                                "stator_table_request_duration_seconds_count{operation='PutItem',table='songs'} 1",
                                "stator_table_failed_conditions_total{table='songs'} 1.0",
                                "stator_table_returned_items_total{operation='Scan',table='songs'} 1.0",
                                "stator_table_expired_items_total{table='songs'} 1.0",
                                "stator_table_provisioned_units{access='read',index='',table='paid'} 7.0",
                                "stator_table_requests_total{operation='GetItem',outcome='throttled',table='paid'} 1.0",
                                "stator_table_throttled_units_total{access='read',index='',reason='ProvisionedThroughput',table='paid'} 0.5"));
    }
}
