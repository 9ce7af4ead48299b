package dev.stator.server.roles.runtime;

import dev.stator.controlplane.autoadmin.AutoAdmin;
import dev.stator.controlplane.autoadmin.context.AdminPeriods;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.NodeId;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.Setting;
import dev.stator.server.network.transport.Transport;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a node's MemDS and auto-admin on one event loop. */
public final class ControlRunner implements EventLoop.LoopOwner {
    private static final long TICK_NANOS = 50_000_000L;

    /**
     * The tick period while no table is being created, changed or deleted. Auto-admin pushes to
     * MemDS that often.
     */
    private static final long IDLE_LEADER_TICK_NANOS = 200_000_000L;

    /** The tick period while this node's auto-admin does not lead, and has no part. */
    private static final long FOLLOWER_TICK_NANOS = 1_000_000_000L;

    private static final int PARTITIONS_MAX = 8_192;

    private final EventLoop loop;
    private final ClusterContext clusterContext;
    private final long incomingBytesMax;
    private final MemDs memDs;
    private final AutoAdmin admin;
    private final UsageGauge usage;
    private final ProvisionedGauge provisioned;
    private final GroupChanges changes;
    private final Optional<JobRunner> jobs;

    /**
     * The cached tick period, or zero if auto-admin has run since it was computed. Most batches
     * only serve MemDS.
     */
    private long tickNanos;

    public ControlRunner(
            NodePlan plan,
            Transport transport,
            EventLoop loop,
            UsageGauge usage,
            OwnReplicas replicas,
            Optional<ArchivePort> archive) {
        this.loop = loop;
        this.clusterContext = plan.clusterContext();
        this.usage = usage;
        this.provisioned = new ProvisionedGauge(plan.capacityUnits());
        this.incomingBytesMax = plan.memory().controlIncomingBytes();
        this.changes = new GroupChanges(plan.initialNodes());
        this.memDs =
                new MemDs(
                        Address.memDs(plan.self()), transport::send, plan.caches().tablesChanged());
        memDs.setNodes(plan.initialNodes());
        boolean hasBuckets = plan.jobs().buckets().isPresent();
        this.jobs =
                plan.archive().isPresent() || hasBuckets
                        ? Optional.of(new JobRunner(plan, replicas::clientLoad, this::jobsFailed))
                        : Optional.empty();
        this.admin =
                new AutoAdmin(
                        Address.admin(plan.self()),
                        plan.initialNodes(),
                        AdminPeriods.of(plan.caches().routerCacheNanos())
                                .withStreams(streamPeriods())
                                .withRoundTrip(plan.timing().roundTripNanos()),
                        transport::send,
                        new ControlHost(
                                plan.clusterContext(),
                                plan.throttling(),
                                usage,
                                provisioned,
                                changes,
                                replicas,
                                PARTITIONS_MAX,
                                plan.shardsOfEachTable(),
                                jobs.map(JobRunner::worker).orElse(JobWorker.NONE),
                                hasBuckets,
                                plan.settings().get(Setting.REGION),
                                jobs.flatMap(JobRunner::oldArchives),
                                plan.archive()
                                        .filter(access -> access.closeLagMillis() == 0)
                                        .isPresent(),
                                plan.memory().nodes() == 1,
                                archive));
    }

    private static StreamPeriods streamPeriods() {
        return new StreamPeriods(
                TimeUnit.SECONDS.toMillis(JavaProperty.STREAM_RETENTION_SECONDS.number()),
                TimeUnit.SECONDS.toMillis(JavaProperty.STREAM_SHARD_SECONDS.number()));
    }

    /** Fails the loop, and with it the node. */
    private void jobsFailed(Throwable cause) {
        loop.execute(() -> {
            throw new IllegalStateException("the worker of jobs has failed", cause);
        });
    }

    public void start() {
        loop.start(this);
        jobs.ifPresent(JobRunner::start);
    }

    public void close() {
        loop.close();
        jobs.ifPresent(JobRunner::close);
    }

    public NodeUsage usage() {
        return usage.measure();
    }

    public ProvisionedGauge provisioned() {
        return provisioned;
    }

    public GroupChanges changes() {
        return changes;
    }

    public void setNodes(NodeList nodes) {
        changes.setNodes(nodes);
        loop.execute(() -> memDs.setNodes(nodes.nodes()));
    }

    /** Reads MemDS between other tasks. */
    public <T> CompletableFuture<T> readMemDs(Function<MemDs, T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> result.complete(read.apply(memDs)));
        return result;
    }

    /** Reports, on the loop, whether MemDS knows which tables exist. */
    public void probeMemDs(Consumer<Boolean> then) {
        loop.execute(() -> then.accept(memDs.isCurrent(loop.nowNanos())));
    }

    public void deliverToMemDs(Envelope envelope, int wireBytes) {
        loop.offer(() -> memDs.receive(envelope, loop.nowNanos()), wireBytes, incomingBytesMax);
    }

    public void deliverToAdmin(Envelope envelope, int wireBytes) {
        loop.offer(
                () ->
                        runningAdmin()
                                .receive(envelope, loop.nowNanos(), clusterContext.agreedMillis()),
                wireBytes,
                incomingBytesMax);
    }

    /** Notifies auto-admin that another node of this process has stopped. */
    public void stopped(NodeId node) {
        loop.execute(
                () -> runningAdmin().stopped(node, loop.nowNanos(), clusterContext.agreedMillis()));
    }

    public void systemLeadership(boolean leads, long ballotRound) {
        loop.execute(() ->
                runningAdmin()
                        .systemLeadership(
                                ballotRound,
                                leads,
                                loop.nowNanos(),
                                clusterContext.agreedMillis()));
    }

    @Override
    public void afterBatch(long nowNanos) {}

    @Override
    public void onTick(long nowNanos) {
        memDs.tick(nowNanos);
        runningAdmin().tick(nowNanos, clusterContext.agreedMillis());
    }

    @Override
    public long tickNanos() {
        if (tickNanos == 0) {
            long idleNanos = admin.isLeading() ? IDLE_LEADER_TICK_NANOS : FOLLOWER_TICK_NANOS;
            tickNanos = admin.isIdle() ? idleNanos : TICK_NANOS;
        }
        return tickNanos;
    }

    private AutoAdmin runningAdmin() {
        tickNanos = 0;
        return admin;
    }
}
