package dev.stator.tools.rollout;

import dev.stator.interchange.canary.CanaryTable;
import dev.stator.interchange.canary.Connection;
import dev.stator.model.admin.GroupCall.ListPartitions;
import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.client.BlockingClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The tables of a rollout's test requests: that of the canary, and one with enough partitions for
 * each node to lead some. Their names are fixed, so a command that is killed leaves none for good.
 */
final class TestTables {
    static final CanaryTable CANARY = new CanaryTable("stator-canary-rollout", true);
    static final String KEYS = "stator-canary-rollout-keys";

    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final Duration CREATION_MAX = Duration.ofMinutes(2);
    private static final int PARTITIONS_PER_NODE = 2;
    private static final int PARTITIONS_MAX = 40;
    private static final int WRITE_UNITS_PER_PARTITION = 1_000;

    private final ClusterClient cluster;
    private final String account;
    private boolean exist;

    TestTables(ClusterClient cluster, String account) {
        this.cluster = cluster;
        this.account = account;
    }

    /** Creates the tables unless they exist. */
    void prepare(int nodes) throws IOException, InterruptedException {
        int wanted = Math.min(PARTITIONS_MAX, PARTITIONS_PER_NODE * nodes);
        Deadline deadline = new Deadline(CREATION_MAX);
        while (!exist) {
            boolean hasCanary = cluster.askPatiently(TestTables::prepareCanary);
            exist = prepareKeys(wanted) && hasCanary;
            if (!exist && !deadline.pause()) {
                throw new StopException(
                        "the tables %s* are not active after %s"
                                .formatted(CANARY.name(), deadline));
            }
        }
    }

    private static boolean prepareCanary(AdminClient admin)
            throws IOException, InterruptedException {
        try {
            return CANARY.prepare((target, body) -> {
                BlockingClient.Response response = admin.client().call(target, body);
                return new Connection.Reply(response.status(), response.body());
            });
        } catch (CanaryTable.UnusableException e) {
            throw new RefusedCallException("", String.valueOf(e.getMessage()));
        }
    }

    private boolean prepareKeys(int partitions) throws IOException, InterruptedException {
        BlockingClient.Response described =
                cluster.require("DescribeTable", named(KEYS), NOT_FOUND);
        if (!described.isSuccess()) {
            String definition =
                    """
                    {"TableName":"%s","BillingMode":"PAY_PER_REQUEST","WarmThroughput":{"WriteUnitsPerSecond":%d},
                     "AttributeDefinitions":[{"AttributeName":"probe","AttributeType":"S"}],
                     "KeySchema":[{"AttributeName":"probe","KeyType":"HASH"}]}\
                    """
                            .formatted(KEYS, Math.max(4, partitions) * WRITE_UNITS_PER_PARTITION);
            cluster.require("CreateTable", definition, "ResourceInUseException");
        }
        return described.json().at("/Table/TableStatus").text().equals("ACTIVE");
    }

    /** Returns the partitions of the table of keys, with their present leaders. */
    List<Partition> partitions() throws IOException, InterruptedException {
        return cluster.ask(client ->
                        client.ask(
                                new ListPartitions(
                                        Optional.empty(), Optional.of(account), Optional.of(KEYS))))
                .partitions();
    }

    void delete() throws IOException, InterruptedException {
        exist = false;
        for (String table : List.of(CANARY.name(), KEYS)) {
            cluster.require("DeleteTable", named(table), NOT_FOUND, "ResourceInUseException");
        }
    }

    private static String named(String table) {
        return "{\"TableName\":\"" + table + "\"}";
    }
}
