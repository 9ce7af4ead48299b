package dev.stator.tools.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.NoQuorumException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.canary.CanaryPlan;
import dev.stator.tools.canary.EndpointConnection;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.report.Health;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.HttpsURLConnection;

/**
 * Calls a cluster through whichever of its routers answers, and those that a rollout has changed
 * last. Any thread may use it.
 */
public final class ClusterClient implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 10;
    private static final int READY_TIMEOUT_MILLIS = 3_000;
    private static final int SERVER_ERROR = 500;
    static final Duration RETRIES = Duration.ofSeconds(30);

    /** The form of the names of nodes and zones. No shell gives such a name a meaning. */
    private static final String NAME = "[a-z0-9][a-z0-9-]{0,254}";

    private final CanaryPlan plan;
    private final ClientLoop loop;
    private final Map<CanaryPlan.Target, String> names = new ConcurrentHashMap<>();
    private final Set<CanaryPlan.Target> failing = ConcurrentHashMap.newKeySet();
    private volatile List<String> changed = List.of();

    interface Query<T> {
        T of(AdminClient client) throws IOException, InterruptedException;
    }

    public ClusterClient(CanaryPlan plan) {
        this.plan = plan;
        loop = new ClientLoop(plan.caBundle());
    }

    /** Takes the nodes that are asked last, the least trusted one at the end. */
    void distrust(Collection<String> nodes) {
        changed = List.copyOf(nodes);
        failing.clear();
    }

    /** Tries each router once. A refusal is final. */
    <T> T ask(Query<T> query) throws IOException, InterruptedException {
        List<String> distrusted = changed;
        Set<CanaryPlan.Target> failed = Set.copyOf(failing);
        Map<CanaryPlan.Target, String> known = Map.copyOf(names);
        Comparator<CanaryPlan.Target> order =
                Comparator.<CanaryPlan.Target, Boolean>comparing(failed::contains)
                        .thenComparingInt(
                                target -> distrusted.indexOf(known.getOrDefault(target, "")));
        IOException failure = null;
        for (CanaryPlan.Target target : plan.targets().stream().sorted(order).toList()) {
            try {
                return ask(target, query);
            } catch (RefusedCallException e) {
                throw e;
            } catch (IOException e) {
                boolean saysMore =
                        e instanceof NoQuorumException && !(failure instanceof NoQuorumException);
                failure = failure == null || saysMore ? e : failure;
            }
        }
        throw Objects.requireNonNull(failure);
    }

    private <T> T ask(CanaryPlan.Target target, Query<T> query)
            throws IOException, InterruptedException {
        try (BlockingClient client =
                new BlockingClient(loop, target.tables(), plan.credentials(), TIMEOUT_SECONDS)) {
            T answer = query.of(new AdminClient(client));
            failing.remove(target);
            return answer;
        } catch (IOException e) {
            failing.add(target);
            throw e;
        }
    }

    /** Tries the routers for as long as a change of leaders may take. */
    <T> T askPatiently(Query<T> query) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(RETRIES);
        while (true) {
            try {
                return ask(query);
            } catch (RefusedCallException e) {
                throw e;
            } catch (IOException e) {
                if (!deadline.pause()) {
                    throw e;
                }
            }
        }
    }

    /** Returns a query of DynamoDB's API. It fails only if a retry may succeed. */
    static Query<BlockingClient.Response> call(String operation, String body) {
        return admin -> {
            BlockingClient.Response response = admin.client().call(operation, body.getBytes(UTF_8));
            if (response.status() >= SERVER_ERROR
                    || response.isThrottled()
                    || !response.isOfApi()) {
                throw new IOException(describe(operation, response));
            }
            return response;
        };
    }

    /** Calls an operation of DynamoDB's API that must succeed, or else fail with a given error. */
    BlockingClient.Response require(String operation, String body, String... acceptedErrors)
            throws IOException, InterruptedException {
        BlockingClient.Response response = askPatiently(call(operation, body));
        if (!response.isSuccess() && !List.of(acceptedErrors).contains(response.errorType())) {
            throw new StopException(describe(operation, response));
        }
        return response;
    }

    static String describe(String operation, BlockingClient.Response error) {
        return operation + ": " + error.errorType() + ": " + error.message();
    }

    /** Fails at once if no router answers. */
    void requireAnswer() throws IOException, InterruptedException {
        var _ = ask(client -> client.ask(new ListNodes(true)));
    }

    /** Lists the nodes with their builds, zone by zone. */
    Nodes nodes() throws IOException, InterruptedException {
        Nodes listed = askPatiently(AdminClient::nodesWithBuilds).answer();
        for (ListedNode node : listed.nodes()) {
            if (!node.name().matches(NAME) || !node.zone().matches(NAME)) {
                throw new StopException(
                        "the cluster lists a node whose name or zone is not valid: " + node.name());
            }
        }
        List<ListedNode> sorted =
                listed.nodes().stream()
                        .sorted(
                                Comparator.comparing(ListedNode::zone)
                                        .thenComparing(ListedNode::name))
                        .toList();
        return new Nodes(sorted, listed.heardBy(), listed.level());
    }

    /** Finds the node of each endpoint that is not known yet, and returns why some stay unknown. */
    List<String> identify() throws InterruptedException {
        List<String> problems = new ArrayList<>();
        for (CanaryPlan.Target target : plan.targets()) {
            try {
                if (!names.containsKey(target)) {
                    ask(target, client -> client.ask(new ListNodes(true)))
                            .heardBy()
                            .ifPresent(name -> names.put(target, name));
                }
            } catch (IOException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        return problems;
    }

    /** Returns the endpoints that have been identified, by the names of their nodes. */
    Map<String, CanaryPlan.Target> routers() {
        Map<String, CanaryPlan.Target> routers = new TreeMap<>();
        names.forEach((target, name) -> routers.put(name, target));
        return routers;
    }

    /**
     * Returns the nodes that no router reaches. It needs no quorum, but one router must answer: if
     * none does, the fault may be this machine's.
     */
    Set<String> downNodes() throws IOException, InterruptedException {
        Set<String> all = new TreeSet<>();
        Set<String> up = new HashSet<>();
        IOException failure = new IOException("no endpoint answers");
        for (CanaryPlan.Target target : plan.targets()) {
            try {
                for (ListedNode node :
                        ask(target, client -> client.ask(new ListNodes(true))).nodes()) {
                    all.add(node.name());
                    if (node.isAnswering()) {
                        up.add(node.name());
                    }
                }
            } catch (IOException e) {
                failure = e;
            }
            if (!all.isEmpty() && up.containsAll(all)) {
                break;
            }
        }
        if (all.isEmpty()) {
            throw failure;
        }
        all.removeAll(up);
        return all;
    }

    /** Returns the failure of a call with the nodes that are down, if there are any. */
    public IOException explain(IOException failure) throws InterruptedException {
        if (failure instanceof StopException || failure instanceof RefusedCallException) {
            return failure;
        }
        try {
            Set<String> down = downNodes();
            return down.isEmpty()
                    ? failure
                    : new StopException(
                            "the cluster fails, and may have no quorum. Start the nodes that are down (%s), with your old command if the new build fails, and run this again. The last error: %s"
                                    .formatted(String.join(", ", down), failure.getMessage()));
        } catch (IOException _) {
            return failure;
        }
    }

    /** Returns the nodes that are down, or whose replicas are not intact. */
    Faults faults() throws IOException, InterruptedException {
        Health health = ask(client -> client.health(false));
        Set<String> nodes = new TreeSet<>(health.nodesAtFault());
        List<String> lines = new ArrayList<>(health.problemLines());
        for (String down : downNodes()) {
            if (nodes.add(down)) {
                lines.add(down + " is down");
            }
        }
        return new Faults(nodes, String.join("; ", lines));
    }

    record Faults(Set<String> nodes, String text) {
        /** Returns whether all other nodes are intact. */
        boolean allowRestartOf(String node) {
            return Set.of(node).containsAll(nodes);
        }
    }

    /** Makes the check of a load balancer. */
    boolean isReady(CanaryPlan.Target target) {
        try {
            var probe =
                    (HttpURLConnection)
                            target.tables()
                                    .uri()
                                    .resolve("/ready")
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            if (probe instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(
                        ((JdkSslContext) ClientLoop.trusting(plan.caBundle()))
                                .context()
                                .getSocketFactory());
            }
            probe.setConnectTimeout(READY_TIMEOUT_MILLIS);
            probe.setReadTimeout(READY_TIMEOUT_MILLIS);
            probe.setInstanceFollowRedirects(false);
            try {
                return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                probe.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Opens a connection that does not retry, for test requests. */
    EndpointConnection connect(CanaryPlan.Target target) {
        return new EndpointConnection(loop, target, plan.credentials());
    }

    String region() {
        return plan.credentials().region();
    }

    String accessKeyId() {
        return plan.credentials().key().id();
    }

    @Override
    public void close() {
        loop.close();
    }
}
