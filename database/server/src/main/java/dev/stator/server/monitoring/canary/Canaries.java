package dev.stator.server.monitoring.canary;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.canary.CanaryRole.ProbeTarget;
import dev.stator.protocol.canary.CanaryTiming;
import dev.stator.protocol.canary.Withdrawal;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.monitoring.availability.Measurements;
import dev.stator.server.network.transport.Transport;
import dev.stator.server.security.signature.CanaryKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's part in the canaries of its cluster. Any thread may call it. */
public final class Canaries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Canaries.class);

    private static final int TICKS_PER_STATUS = 4;

    /**
     * What the canaries use of the process.
     *
     * @param level supplies the feature level in force
     */
    public record CanaryContext(
            ClusterNode self,
            Transport transport,
            IntSupplier level,
            BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane,
            Measurements measurements,
            InstantSource clock) {}

    private final CanaryContext context;
    private final SynchronizedCanaryRole role;
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile @Nullable Withdrawal withdrawal;

    public Canaries(CanaryContext context) {
        this.context = context;
        role = new SynchronizedCanaryRole(context.self().node(), timing(), context.transport());
    }

    private static CanaryTiming timing() {
        long millis = JavaProperty.CANARY_STATUS_MILLIS.number();
        return millis > 0
                ? new CanaryTiming(TimeUnit.MILLISECONDS.toNanos(millis))
                : CanaryTiming.DEFAULT;
    }

    public void setNodes(List<ClusterNode> nodes) {
        role.setNodes(nodes);
    }

    public void receive(NodeId from, CanaryMessage message) {
        role.receive(from, message);
    }

    /**
     * Starts the canary's thread. A router also offers its endpoint for probes.
     *
     * @param http where the node listens for clients
     * @param key the canary key that the listener accepts
     * @param events receives the lines for the cluster's event log
     */
    public void start(
            InetSocketAddress http, boolean hasTls, CanaryKey key, Consumer<String> events) {
        if (context.self().has(NodeRole.ROUTER)) {
            Endpoint rpc = Endpoint.parse(context.self().rpc());
            InetAddress bound = http.getAddress();
            Endpoint reached =
                    new Endpoint(
                            bound.isAnyLocalAddress() ? rpc.host() : bound.getHostAddress(),
                            http.getPort());
            InetAddress rpcAddress = rpc.resolve().getAddress();
            role.open(
                    new CanaryMessage.CanaryEndpoint(
                            (hasTls ? "https://" : "http://") + reached + "/", key.secret()),
                    !bound.isLoopbackAddress()
                            || (rpcAddress != null && rpcAddress.isLoopbackAddress()));
        }
        Thread.ofPlatform().daemon().name("canary").start(() -> run(events));
    }

    private void run(Consumer<String> events) {
        ZoneCanary canary = new ZoneCanary(role, context);
        long tickNanos = role.timing().statusNanos() / TICKS_PER_STATUS;
        try {
            while (!closing.await(tickNanos, TimeUnit.NANOSECONDS)) {
                if (isInForce()) {
                    role.tick();
                    canary.setTargets(role.targets());
                    followWithdrawal(events);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            canary.stop();
        }
    }

    private boolean isInForce() {
        return context.level().getAsInt() >= FeatureLevel.CANARIES;
    }

    private void followWithdrawal(Consumer<String> events) {
        Withdrawal before = withdrawal;
        Withdrawal now = role.withdrawal().orElse(null);
        withdrawal = now;
        String name = context.self().name();
        if (before == null && now != null) {
            String line = "node '%s' withdraws: %s".formatted(name, now.reason());
            LOG.warn("{}; it hands its leaderships over, and is not ready", line);
            events.accept(line);
        } else if (before != null && now == null) {
            String line =
                    "node '%s' ends its withdrawal: the canaries object no more".formatted(name);
            LOG.info("{}", line);
            events.accept(line);
        }
    }

    public boolean isWithdrawn() {
        return withdrawalReason().isPresent();
    }

    /** Returns why this node has withdrawn. The lease ends on time even if no thread runs. */
    private Optional<String> withdrawalReason() {
        Withdrawal last = withdrawal;
        return last != null && last.holdsAt(System.nanoTime())
                ? Optional.of(last.reason())
                : Optional.empty();
    }

    /** Returns the alarm conditions for this node's withdrawal and for failing probes. */
    public List<Condition> conditions() {
        List<Condition> conditions = new ArrayList<>();
        String name = context.self().name();
        withdrawalReason()
                .ifPresent(reason ->
                        conditions.add(
                                new Condition(
                                        AlarmKind.NODE_WITHDRAWN,
                                        name,
                                        "node '%s' has withdrawn: %s".formatted(name, reason))));
        for (ProbeTarget target : role.targets()) {
            target.failure()
                    .filter(_ -> target.isReachable())
                    .ifPresent(problem -> conditions.add(failing(target, problem)));
        }
        return conditions;
    }

    private Condition failing(ProbeTarget target, String problem) {
        return new Condition(
                AlarmKind.CANARY_FAILS,
                target.node().name(),
                "the canary of zone %s %s node '%s' at %s: %s"
                        .formatted(
                                context.self().zone(),
                                target.hasPassed() ? "fails through" : "has never passed through",
                                target.node().name(),
                                target.endpoint().url(),
                                problem));
    }

    /**
     * Stops this node's part. Call it before the listener closes, so that the canaries count no
     * failures.
     */
    @Override
    public void close() {
        closing.countDown();
        if (isInForce()) {
            role.close();
        }
    }
}
