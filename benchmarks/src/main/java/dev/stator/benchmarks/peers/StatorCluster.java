package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.admin.GroupCall.Group;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.ToolsCommand;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Driver;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.RoutedDriver;
import dev.stator.tools.load.TableLoader;
import dev.stator.tools.load.TableSpec;
import dev.stator.tools.load.Workload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three processes of {@code stator node} with an on-demand table, driven by the client of {@code
 * stator bench}. The connections are spread over the nodes, as by a load balancer. The nodes check
 * signatures.
 */
final class StatorCluster implements OpenLoadTarget {
    static final String TABLE = "bench-items";

    private static final String KEY = "BENCH";
    private static final int CALL_TIMEOUT_SECONDS = 30;

    private final String secret = UUID.randomUUID().toString();
    private final Credentials credentials = signedBy(secret);

    private final Programs.Program program;
    private final MemberProcesses members;
    private final PeersPlan.Size size;

    private final List<Endpoint> endpoints;
    private final ApiLoad load;
    private final ClientLoop loop;
    private final boolean publishesAddresses;
    private String settings = "";

    /**
     * @param publishesAddresses false for a build that may not know the key clientUrl
     */
    StatorCluster(
            Programs.Program program,
            MemberProcesses members,
            PeersPlan.Size size,
            boolean publishesAddresses) {
        this.publishesAddresses = publishesAddresses;
        this.program = program;
        this.members = members;
        this.size = size;

        this.endpoints =
                IntStream.range(0, MemberProcesses.COUNT)
                        .mapToObj(member ->
                                new Endpoint(
                                        "stator",
                                        URI.create("http://" + members.clientAddress(member))))
                        .toList();
        this.load = new ApiLoad(endpoints, credentials, size);
        this.loop = load.loop();
    }

    /** Gives the cluster an archive in its directory. Call it before the start. */
    StatorCluster withArchive() {
        settings = "archive: archive\n";
        return this;
    }

    private static Credentials signedBy(String secret) {
        return new Credentials(KEY, secret, "us-east-1", "dynamodb");
    }

    @Override
    public void start() throws IOException, InterruptedException, BenchException {
        Path file = Files.writeString(members.directory().resolve("cluster.yaml"), clusterFile());
        for (int member = 0; member < MemberProcesses.COUNT; member++) {
            members.start(nodeCommand(file, MemberProcesses.name(member)), nodeEnvironment());
        }
        for (Endpoint endpoint : endpoints) {
            members.await(
                    "Stator at " + endpoint.uri(),
                    () -> listTables(endpoint, credentials).isSuccess());
            BlockingClient.Response wrong = listTables(endpoint, signedBy("wrong"));
            if (!wrong.errorType().equals("InvalidSignatureException")) {
                throw new BenchException(
                        endpoint.uri() + " does not refuse a wrong secret: " + wrong.text());
            }
        }
        load.connect();
        load.loader(TableSpec.Form.ITEMS).create();
        members.await(
                "leaders on all nodes", () -> leadersByNode().size() == MemberProcesses.COUNT);
    }

    private List<String> nodeCommand(Path file, String name) {
        return List.of(
                program.path().toString(), "node", "--config", file.toString(), "--name", name);
    }

    private Map<String, String> nodeEnvironment() {
        // The processor time of a compiler thread can no longer be read once the thread exits.
        String options =
                System.getenv().getOrDefault("JDK_JAVA_OPTIONS", "")
                        + " -XX:-UseDynamicNumberOfCompilerThreads";
        return Map.of("STATOR_MEMORY", size.memoryMebibytes() + "m", "JDK_JAVA_OPTIONS", options);
    }

    /** Starts the first member of other processes as a further node in a member's zone. */
    void join(MemberProcesses other, String name, int zoneOfMember) throws IOException {
        String node =
                "  - {name: %s, zone: %s, rpc: \"%s\", http: \"%s\", dataDir: \"%s\"}\n"
                        .formatted(
                                name,
                                MemberProcesses.name(zoneOfMember),
                                other.peerAddress(0),
                                other.clientAddress(0),
                                other.dataDirectory(0));
        Path file =
                Files.writeString(members.directory().resolve("joined.yaml"), clusterFile() + node);
        other.start(
                Stream.concat(nodeCommand(file, name).stream(), Stream.of("--join")).toList(),
                nodeEnvironment());
    }

    /** Returns a further client, which sends only to the members before this one. */
    ApiLoad clientOfMembersBefore(int member) {
        return new ApiLoad(endpoints.subList(0, member), credentials, size);
    }

    /** Returns a client of the first member. */
    BlockingClient blockingClient() {
        return new BlockingClient(loop, endpoints.getFirst(), credentials, CALL_TIMEOUT_SECONDS);
    }

    /** Runs {@code stator admin} in this process, since the start of another would disturb. */
    void administer(String... arguments) throws BenchException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        Map<String, String> environment =
                Map.of(
                        "AWS_ENDPOINT_URL",
                        endpoints.getFirst().uri().toString(),
                        "AWS_ACCESS_KEY_ID",
                        KEY,
                        "AWS_SECRET_ACCESS_KEY",
                        secret);
        String[] all =
                Stream.concat(Stream.of("admin"), Stream.of(arguments)).toArray(String[]::new);
        if (new ToolsCommand(out, out, environment).execute(all) != 0) {
            throw new BenchException(
                    "stator " + String.join(" ", all) + " failed: " + text.toString(UTF_8));
        }
    }

    private BlockingClient.Response listTables(Endpoint endpoint, Credentials caller)
            throws IOException, InterruptedException {
        try (BlockingClient node =
                new BlockingClient(loop, endpoint, caller, CALL_TIMEOUT_SECONDS)) {
            return node.call("ListTables", "{}".getBytes(UTF_8));
        }
    }

    /** Returns how many partitions of the table each node leads. */
    Map<String, Long> leadersByNode() throws IOException, InterruptedException {
        try (BlockingClient admin = blockingClient()) {
            return new AdminClient(admin)
                    .groups().stream()
                            .filter(group ->
                                    group.table().equals(TABLE) && !group.leader().isEmpty())
                            .collect(
                                    Collectors.groupingBy(
                                            Group::leader, TreeMap::new, Collectors.counting()));
        }
    }

    @Override
    public String leaders() throws InterruptedException {
        try {
            return "leaders of partitions by node "
                    + leadersByNode()
                    + "; the client asks any node";
        } catch (IOException e) {
            return "leaders unknown: " + e.getMessage();
        }
    }

    @Override
    public boolean prepare(Workload workload, long keys)
            throws IOException, InterruptedException, BenchException {
        if (workload.form() != TableSpec.Form.ITEMS) {
            TableLoader own = load.loader(workload.form());
            own.create();
            own.write(0, keys);
        }
        return true;
    }

    /** Returns the cluster's configuration. The data directories are relative to that file. */
    private String clusterFile() {
        StringBuilder text =
                new StringBuilder(
                        "%scredentials: [{accessKeyId: %s, secretAccessKey: \"%s\", operator: true}]\nnodes:\n"
                                .formatted(settings, KEY, secret));
        for (int member = 0; member < MemberProcesses.COUNT; member++) {
            String name = MemberProcesses.name(member);
            text.append(
                    "  - {name: %s, zone: %s, rpc: \"%s\", http: \"%s\", dataDir: %s%s}\n"
                            .formatted(
                                    name,
                                    name,
                                    members.peerAddress(member),
                                    members.clientAddress(member),
                                    name,
                                    publishesAddresses
                                            ? ", clientUrl: \"" + endpoints.get(member).uri() + "\""
                                            : ""));
        }
        return text.toString();
    }

    @Override
    public String description() {
        return program.version()
                + "; "
                + size.memoryMebibytes()
                + " MiB a process; a wrong secret is refused; batches of 25";
    }

    @Override
    public void load(long from, long to) throws InterruptedException, BenchException {
        load.loader(TableSpec.Form.ITEMS).write(from, to);
    }

    @Override
    public RequestStats run(Workload workload, long keys, long nanos)
            throws InterruptedException, BenchException {
        return load.run(workload, keys, new Pacing.ClosedLoop(), nanos);
    }

    @Override
    public RequestStats offer(Workload workload, long keys, Pacing.OpenLoop rate, long nanos)
            throws InterruptedException, BenchException {
        return load.run(workload, keys, rate, nanos);
    }

    /** Returns a second client of this cluster, which sends each request to its leader. */
    Database routed() {
        return new Database() {
            @Override
            public void start() {}

            @Override
            public String description() {
                return "the same cluster; the client follows the routes, as the plug-in does";
            }

            @Override
            public void load(long from, long to) {
                throw new IllegalStateException("the first client loads the table");
            }

            @Override
            public boolean prepare(Workload workload, long keys) {
                return workload.form() == TableSpec.Form.ITEMS;
            }

            @Override
            public String leaders() {
                return "the client asks the leader of each key";
            }

            @Override
            public RequestStats run(Workload workload, long keys, long nanos)
                    throws InterruptedException, BenchException {
                return runRouted(workload, keys, nanos);
            }

            @Override
            public void close() {}
        };
    }

    /** It connects for each run, since a node closes a connection that waits through a load. */
    private RequestStats runRouted(Workload workload, long keys, long nanos)
            throws InterruptedException, BenchException {
        Driver.Settings settings = new Driver.Settings(size.connections(), TIMEOUT_MILLIS);
        try (RoutedDriver driver = new RoutedDriver(loop, endpoints, credentials, settings)) {
            driver.connect();
            return driver.run(load.source(workload, keys), nanos);
        } catch (IOException e) {
            throw new BenchException("cannot connect: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        load.close();
    }
}
