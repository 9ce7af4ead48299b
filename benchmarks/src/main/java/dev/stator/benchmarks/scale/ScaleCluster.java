package dev.stator.benchmarks.scale;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.roles.archive.NodeArchive;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.runtime.ClusterContext;
import dev.stator.server.roles.runtime.JobPorts;
import dev.stator.server.roles.runtime.KnownThrottling;
import dev.stator.server.roles.runtime.LoopThread;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.server.roles.runtime.RouterClocks;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.launch.StartException;
import dev.stator.storageengine.store.SharedVectorCache;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A large cluster in one process. Three nodes are real: they have the system group on disk,
 * auto-admin, MemDS and the archiver. The others are {@link StubNodes}. One real router serves
 * HTTP.
 */
final class ScaleCluster implements AutoCloseable {
    static final int REAL_NODES = 3;

    private static final int RACK_NODES = 10;
    private static final long WAIT_MINUTES_MAX = 15;
    private static final long NODE_HEAP_BYTES = 4L << 30;
    private static final MemoryBudget MEMORY =
            new MemoryBudget(NODE_HEAP_BYTES * 3 / 2, NODE_HEAP_BYTES, 1);

    final List<ClusterNode> members = new ArrayList<>();
    final ScaleArchive archive = new ScaleArchive();
    final ScaleNetwork network;
    final StubNodes stubNodes;

    private final Map<NodeId, NodeRuntime> real = new LinkedHashMap<>();
    private final Map<NodeId, LongAdder> controlNanos = new ConcurrentHashMap<>();
    private final LongAccumulator longestStepNanos = new LongAccumulator(Math::max, 0);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final DefaultEventLoop operator = new DefaultEventLoop();
    private final ClientLoop clients = new ClientLoop();
    private final Routers routers;
    private final ClientListener http;

    ScaleCluster(Path directory, int nodes, int port) throws IOException, StartException {
        List<NodeFiles> files = new ArrayList<>();
        SplittableRandom random = new SplittableRandom(nodes);
        for (int i = 0; i < nodes; i++) {
            String zone = EmbeddedConfig.ZONES.get(i % REAL_NODES);
            int number = i / REAL_NODES;
            if (number == 0) {
                files.add(NodeFiles.open(directory.resolve(zone)));
            }
            members.add(
                    new ClusterNode(
                            number == 0
                                    ? files.get(i).nodeId()
                                    : new NodeId(random.nextLong(), random.nextLong()),
                            zone,
                            zone + number,
                            "",
                            false,
                            number == 0
                                    ? NodeRoles.ALL
                                    : NodeRoles.of(NodeRole.STORAGE, NodeRole.ROUTER),
                            "r" + number / RACK_NODES));
        }
        network =
                new ScaleNetwork(files.stream().map(NodeFiles::nodeId).collect(Collectors.toSet()));
        stubNodes = new StubNodes(network, archive, this::fail);
        members.stream().skip(REAL_NODES).forEach(node -> stubNodes.start(node.node(), members));
        routers =
                new Routers(
                        members.getLast().node(),
                        members,
                        ClientAccess.OPEN,
                        false,
                        network,
                        () -> RouterClocks.of(System::nanoTime),
                        () -> Throttling.OFF,
                        () -> FeatureLevel.HIGHEST,
                        MEMORY);
        network.connect(routers);
        http =
                ClientListener.start(
                        new Endpoint("127.0.0.1", port),
                        ClientAccess.OPEN,
                        MEMORY,
                        new ClientListener.Backend(
                                routers,
                                Optional.empty(),
                                List.of(),
                                List.of(),
                                new AuditLog(Optional.empty(), Settings.NONE, ClientAccess.OPEN),
                                InstantSource.system(),
                                /* isEmbedded= */ false),
                        Optional.empty());
        for (int i = 0; i < REAL_NODES; i++) {
            open(members.get(i), files.get(i));
        }
        real.values().forEach(NodeRuntime::start);
    }

    private void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
    }

    private void open(ClusterNode member, NodeFiles files) throws IOException {
        files.raise(FeatureLevel.HIGHEST);
        NodePlan plan =
                new NodePlan(
                        member.name(),
                        member.node(),
                        members,
                        1,
                        Timing.DEFAULT,
                        RouterCaches.ELSEWHERE,
                        Optional.empty(),
                        ClusterContext.NONE,
                        MEMORY,
                        Settings.NONE,
                        Optional.of(archive.access()),
                        JobPorts.NONE,
                        new KnownThrottling(ThrottlingMode.OFF),
                        new ProcessMeter(List.of(), MEMORY.tableHistoryBytes()),
                        SharedVectorCache.soft(MEMORY.vectorCacheBytes()));
        NodeRuntime node =
                new NodeRuntime(
                        plan,
                        files,
                        network,
                        loop -> {
                            LoopThread thread = new LoopThread(member.name() + "-" + loop);
                            return loop.equals(NodeRuntime.CONTROL_LOOP)
                                    ? thread.withClock(() -> timingSteps(thread, member.node()))
                                    : thread;
                        },
                        this::fail);
        node.setNodes(new NodeList(0, members));
        real.put(member.node(), node);
        network.connect(member.node(), node::deliver);
    }

    /**
     * A loop reads its clock before each step, so the processor time between two readings is a
     * step's.
     */
    private LongSupplier timingSteps(LoopThread thread, NodeId node) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        LongAdder used = controlNanos.computeIfAbsent(node, _ -> new LongAdder());
        LongSupplier clock = thread.newClock();
        return () -> {
            if (thread.isCurrent()) {
                long stepNanos = threads.getCurrentThreadCpuTime() - used.sum();
                used.add(stepNanos);
                longestStepNanos.accumulate(stepNanos);
            }
            return clock.getAsLong();
        };
    }

    /**
     * Returns the most processor time that one step of auto-admin or MemDS has taken since the last
     * call.
     */
    long takeLongestStepNanos() {
        return longestStepNanos.getThenReset();
    }

    /** Returns the processor time of a node's auto-admin and MemDS. */
    long controlNanos(NodeId node) {
        return Objects.requireNonNull(controlNanos.get(node)).sum();
    }

    URI url() {
        return http.ownUrl();
    }

    BlockingClient newClient() {
        return new BlockingClient(
                clients,
                new dev.stator.tools.client.Endpoint("scale", url()),
                new Credentials("any", "any", ClientAccess.DEFAULT_REGION, "dynamodb"));
    }

    /** Asks auto-admin through a router, for any account. */
    CompletableFuture<AdminResponse> ask(AdminRequest request) {
        CompletableFuture<AdminResponse> answer = new CompletableFuture<>();
        routers.administer(operator, request, answer::complete);
        return answer;
    }

    /** Returns auto-admin's list of nodes; an empty one if it does not answer. */
    List<NodeReport> nodes() {
        return ask(new AdminRequest.ListNodes()).join() instanceof AdminResponse.Nodes(var all)
                ? all
                : List.of();
    }

    Optional<GroupReport> groupAfter(long group) {
        return ask(new AdminRequest.ListGroups(group, 1)).join()
                        instanceof AdminResponse.Groups page
                ? page.groups().stream().findFirst()
                : Optional.empty();
    }

    /** Returns the node whose auto-admin leads. */
    NodeId leader() throws IOException {
        return groupAfter(0)
                .flatMap(system -> new NodeList(0, members).named(system.leader()))
                .orElseThrow(() -> new IOException("no auto-admin answers"))
                .node();
    }

    List<NodeId> realNodes() {
        return List.copyOf(real.keySet());
    }

    /** Returns whether the leading auto-admin has confirmed all tables to every MemDS node. */
    boolean isMemDsCurrent() {
        return real.values().stream()
                .allMatch(node -> {
                    CompletableFuture<Boolean> isCurrent = new CompletableFuture<>();
                    node.probeMemDs(isCurrent::complete);
                    return isCurrent.completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
                });
    }

    Optional<ScaleArchive.ManifestStats> manifest() {
        return real.values().stream()
                .flatMap(node -> node.archive().flatMap(NodeArchive::status).stream())
                .map(archive::statsOf)
                .max(Comparator.comparingLong(ScaleArchive.ManifestStats::number));
    }

    /** Kills a real node. No leadership is transferred, since the node's messages are lost. */
    void kill(NodeId node) {
        network.disconnect(node);
        Objects.requireNonNull(real.remove(node)).close();
    }

    /**
     * Waits for a killed node's threads. A long step of the archiver outlasts the node, and holds
     * on to its memory.
     */
    void awaitThreadsOf(NodeId node) throws IOException, InterruptedException {
        String prefix = new NodeList(0, members).find(node).orElseThrow().name() + "-";
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith(prefix) && !thread.join(Duration.ofMinutes(1))) {
                throw new IOException("the thread " + thread.getName() + " outlasts its node");
            }
        }
    }

    /** Waits for a condition, and fails if a node fails or the wait times out. */
    void await(String what, long pollMillis, BooleanSupplier condition)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(WAIT_MINUTES_MAX);
        while (failure.get() == null && !condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("waited " + WAIT_MINUTES_MAX + " minutes for " + what);
            }
            Thread.sleep(pollMillis);
        }
        if (failure.get() != null) {
            throw new IOException("a node has failed: " + failure.get(), failure.get());
        }
    }

    /** Disconnects all nodes, so that the heap stops growing. */
    void disconnectAll() {
        members.forEach(node -> network.disconnect(node.node()));
        archive.close();
    }

    @Override
    public void close() {
        disconnectAll();
        clients.close();
        http.close();
        realNodes().forEach(this::kill);
        operator.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).syncUninterruptibly();
        stubNodes.close();
    }
}
