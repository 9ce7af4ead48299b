package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.CapacityCall.DescribeCapacity;
import dev.stator.model.admin.CapacityCall.Resource;
import dev.stator.model.admin.GroupCall.Group;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.NodeSpec;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The cluster of a game day, and the connections to it.
 *
 * <p>Zone a has two racks, so that one can host log replicas for the other. MemDS and GAC have
 * nodes of their own, so that they can fail alone.
 *
 * @param operator the connections for set-up, observation and checks
 * @param archive the directory of the archive
 */
record Testbed(LocalCluster cluster, LoadBalancer balancer, ConnectionPool operator, Path archive) {
    static final String ROUTER = "router";
    static final String MEMDS = "memds";
    static final String FIRST_RACK = "a-one";

    private static final List<String> SERVING = List.of(ROUTER, "storage");

    static final List<NodeSpec> NODES =
            List.of(
                    new NodeSpec("a1", "a", FIRST_RACK, SERVING),
                    new NodeSpec("a2", "a", "a-two", SERVING),
                    new NodeSpec("b1", "b", "", SERVING),
                    new NodeSpec("c1", "c", "", SERVING),
                    new NodeSpec("memds-a", "a", FIRST_RACK, List.of(MEMDS)),
                    new NodeSpec("memds-b", "b", "", List.of(MEMDS)));

    static String names(List<LocalNode> nodes) {
        return nodes.stream().map(LocalNode::name).collect(Collectors.joining(", "));
    }

    List<LocalNode> nodes(Predicate<NodeSpec> which) {
        return cluster.nodes().members().stream().filter(node -> which.test(node.spec())).toList();
    }

    List<LocalNode> memDsNodes() {
        return nodes(spec -> spec.roles().contains(MEMDS));
    }

    List<Group> groups() throws IOException, InterruptedException {
        return operator.use(client -> new AdminClient(client).groups());
    }

    /** Returns what a table has consumed in the last ten seconds. */
    List<Resource> consumption(String table) throws IOException, InterruptedException {
        return operator.askAdmin(
                        new DescribeCapacity(
                                Optional.empty(),
                                Optional.of(table),
                                Optional.of(10),
                                Optional.empty(),
                                Optional.empty()))
                .resources();
    }

    /** Returns the node that leads the system group. */
    LocalNode controlPlane() throws IOException, InterruptedException {
        return groups().stream()
                .filter(group -> group.table().isEmpty())
                .flatMap(group -> nodes(spec -> spec.name().equals(group.leader())).stream())
                .findAny()
                .orElseThrow(() -> new IOException("the metadata partition has no leader"));
    }

    /**
     * Returns the nodes that are not ready, or else the health check's problems; empty if the
     * cluster is healthy.
     */
    Optional<String> healthProblem() throws IOException, InterruptedException {
        List<LocalNode> unready =
                cluster.nodes().members().stream()
                        .filter(node -> !LoadBalancer.isReady(node))
                        .toList();
        if (!unready.isEmpty()) {
            return Optional.of("not ready: " + names(unready));
        }
        Health health = operator.health();
        return health.isHealthy()
                ? Optional.empty()
                : Optional.of(String.join("; ", health.problemLines()));
    }

    /**
     * Takes the next step to create a table with the key {@code pk}, all through the first router.
     *
     * @param billing members of the request
     * @throws IOException until the table is active
     */
    void createTable(ConnectionPool owner, String name, String billing)
            throws IOException, InterruptedException {
        Json table =
                owner.use(
                        balancer.routers().getFirst(),
                        client -> {
                            if (!client.ask("ListTables", "{}")
                                    .member("TableNames")
                                    .list()
                                    .contains(new Json.Text(name))) {
                                client.ask(
                                        "CreateTable",
                                        """
                                        {"TableName":"%s",%s,"KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
                                         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}]}\
                                        """
                                                .formatted(name, billing));
                            }
                            return client.ask(
                                    "DescribeTable", "{\"TableName\":\"%s\"}".formatted(name));
                        });
        String status = table.member("Table").member("TableStatus").text();
        if (!status.equals("ACTIVE")) {
            throw new IOException("the table %s is %s".formatted(name, status));
        }
    }

    void createTable(ConnectionPool owner, String name) throws IOException, InterruptedException {
        createTable(owner, name, "\"BillingMode\":\"PAY_PER_REQUEST\"");
    }
}
