package dev.stator.server.startup.process;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.join.ClusterEntry;
import dev.stator.bootstrap.join.KnownNodes;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.relay.Relay;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.endpoint.AccessKeys;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.monitoring.Reachability;
import dev.stator.server.monitoring.availability.ProcessMonitor;
import dev.stator.server.monitoring.canary.Canaries;
import dev.stator.server.network.rpc.AnnouncedLevels;
import dev.stator.server.network.rpc.RpcServer;
import dev.stator.server.network.rpc.RpcTransport;
import dev.stator.server.network.rpc.WallClocks;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.ShardCount;
import dev.stator.server.roles.runtime.JobPorts;
import dev.stator.server.roles.runtime.KnownThrottling;
import dev.stator.server.roles.runtime.MonotonicClock;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.server.roles.runtime.RouterClocks;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.join.NodeEntryUpdater;
import dev.stator.server.startup.join.NodeStart;
import dev.stator.storageengine.store.SharedVectorCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Connects the roles of one node to its cluster. It delivers each message to its role, and passes
 * on each change of the list of nodes and of the feature level.
 *
 * <p>The roles send through the transport, and the transport delivers to the roles, so one of them
 * must exist first. Opening the stores can also take long. A member therefore has two states:
 *
 * <pre>
 * opening  the transport and the routers exist; messages for the runtime are dropped
 * started  the runtime and the canaries exist too, and other nodes are connected
 * </pre>
 *
 * <p>The transport gets no address and accepts no message of another node before {@link #start}. So
 * no other node records this incarnation until then, and a failed start can still be undone.
 *
 * <p>One thread opens and starts a member. Messages and changes arrive on any thread.
 */
final class ClusterMember {
    /** The parts of the network that run before the node belongs to a cluster. */
    record Connectivity(RpcServer rpc, RpcTransport.Io io, FailureDetector failureDetector) {}

    private record StartedRoles(NodeRuntime runtime, Optional<Canaries> canaries) {}

    private final NodeResources resources;
    private final Settings settings;
    private final Connectivity network;
    private final NodeFiles files;
    private final NodeId self;
    private final InitialCluster initialCluster;
    private final KnownNodes nodes;
    private final Consumer<String> stop;
    private final AnnouncedLevels levels;
    private final RpcTransport direct;
    private final RelayingTransport relaying;
    private final KnownThrottling throttling;
    private final Routers routers;
    private final RouterComparison comparison;
    private final SpeedWatch speedWatch;
    private final List<Runnable> levelListeners = new CopyOnWriteArrayList<>();
    private volatile Optional<StartedRoles> started = Optional.empty();

    /**
     * Wires the transport and the routers. It starts nothing and sends nothing.
     *
     * @param stop receives the reason when the process must end
     */
    ClusterMember(
            NodeResources resources,
            Connectivity network,
            NodeFiles files,
            ClusterEntry.Entered entered,
            Consumer<String> stop) {
        this.resources = resources;
        this.settings = resources.config().settings();
        this.network = network;
        this.files = files;
        this.self = files.nodeId();
        this.initialCluster = entered.initialCluster();
        this.nodes = entered.nodes();
        this.stop = stop;
        // The configuration may hold the level back, but not below the directory's level.
        int offered = Math.max(settings.get(Setting.FEATURE_LEVEL), files.featureLevel());
        levels = new AnnouncedLevels(offered, files.featureLevel(), this::raise);
        throttling = new KnownThrottling(settings.get(Setting.THROTTLING), levels::inForce);
        WallClocks clocks = network.io.clocks();
        routers =
                new Routers(
                                self,
                                nodes.current().nodes(),
                                resources.config().access(),
                                false,
                                this::sendFromRouter,
                                () ->
                                        new RouterClocks(
                                                new MonotonicClock()::nanos, clocks::agreedMillis),
                                throttling,
                                levels::inForce,
                                resources.memory())
                        .withRoundTrip(settings.get(Setting.ZONE_ROUND_TRIP_MILLIS));
        var identity =
                new RpcTransport.LocalIdentity(
                        initialCluster.clusterId(),
                        self,
                        files.incarnations(),
                        levels,
                        ShardCount.ofNode(initialCluster));
        direct =
                new RpcTransport(
                        identity,
                        Map.of(),
                        network.io,
                        envelope -> deliver(envelope, 0),
                        new TransportListener());
        var callers = new Relay.Callers(routers::undelivered, routers::abandonCalls);
        relaying =
                new RelayingTransport(
                        self, direct, levels::inForce, network.failureDetector, callers);
        comparison = new RouterComparison(self, initialCluster.clusterId(), settings, direct);
        speedWatch = new SpeedWatch(self, resources.config().name(), settings, direct);
        routers.avoidSlowNodes(speedWatch::speeds);
    }

    /** Starts the relay's ticks, and returns what closes the connections to other nodes. */
    AutoCloseable startTransport() {
        network.io
                .group()
                .scheduleWithFixedDelay(
                        relaying::tick, 0, Relay.TICK_MILLIS, TimeUnit.MILLISECONDS);
        return direct;
    }

    /** Opens the stores. The caller passes the runtime to {@link #start}, and closes it. */
    NodeRuntime openRuntime(NodeThreads threads) throws IOException {
        var clusterContext =
                new NodeClusterContext(
                        levels,
                        direct,
                        nodes,
                        network.io.clocks(),
                        throttling,
                        this::isWithdrawn,
                        speedWatch);
        return new NodeRuntime(
                new NodePlan(
                        resources.config().name(),
                        self,
                        initialCluster.nodes(),
                        ShardCount.ofNode(initialCluster),
                        Timing.across(settings.get(Setting.ZONE_ROUND_TRIP_MILLIS)),
                        new RouterCaches(
                                routers::tablesChanged, TableCaching.CACHES_ELSEWHERE_NANOS),
                        Optional.empty(),
                        clusterContext,
                        resources.memory(),
                        settings,
                        resources
                                .archive()
                                .map(opened -> opened.accessOf(initialCluster.clusterId())),
                        new JobPorts(routers.loads(threads.rpc().next()), resources.buckets()),
                        throttling,
                        routers.meter(),
                        SharedVectorCache.soft(resources.memory().vectorCacheBytes())),
                files,
                relaying,
                threads.loopHosts(),
                this::nodeFailed);
    }

    /**
     * Starts to take part in the cluster, and returns what stops the updates of this node's entry.
     */
    AutoCloseable start(NodeRuntime runtime, NodeStart entry) {
        ClusterNode ownEntry =
                entry.config()
                        .entryOf(self)
                        .inRack(resources.config().self().rack())
                        .withClientUrl(resources.config().self().clientUrl());
        var host =
                new Canaries.CanaryContext(
                        ownEntry,
                        direct,
                        levels::inForce,
                        this::administer,
                        resources.monitor().measurements(),
                        network.io.clocks().agreed());
        Optional<Canaries> canaries =
                settings.get(Setting.CANARIES) ? Optional.of(new Canaries(host)) : Optional.empty();
        var roles = new StartedRoles(runtime, canaries);
        started = Optional.of(roles);
        runtime.raise(levels.inForce()); // The level may have risen before the runtime existed.
        FailureDetector failures = network.failureDetector;
        routers.hideFromClients(other ->
                failures.isUnresponsive(other)
                        || !failures.isReachable(other)
                        || speedWatch.speeds().isSlow(other));
        nodes.subscribe(present -> setNodes(present, roles, entry));
        network.rpc.setShards(ShardCount.ofNode(initialCluster));
        network.rpc.onMessage(
                initialCluster.clusterId(),
                self,
                direct.redialing(relaying.wrapAdmission(runtime::admit)),
                this::receive,
                levels);
        runtime.start();
        return new NodeEntryUpdater(ownEntry, nodes, levels::inForce, this::administer)
                .startIn(network.io.group().next());
    }

    UUID clusterId() {
        return initialCluster.clusterId();
    }

    Routers routers() {
        return routers;
    }

    /** Returns empty until the member has started. */
    Optional<NodeRuntime> runtime() {
        return started.map(StartedRoles::runtime);
    }

    Optional<Canaries> canaries() {
        return started.flatMap(StartedRoles::canaries);
    }

    SpeedWatch speedWatch() {
        return speedWatch;
    }

    boolean isWithdrawn() {
        return canaries().filter(Canaries::isWithdrawn).isPresent();
    }

    int featureLevel() {
        return levels.inForce();
    }

    /** Runs the listener each time that this node has adopted a higher feature level. */
    void onHigherLevel(Runnable listener) {
        levelListeners.add(listener);
    }

    /** Returns a live view of which nodes this one reaches. */
    Reachability reachability() {
        return new Reachability(
                nodes::current,
                other -> other.equals(self) || network.failureDetector.isReachable(other),
                relaying::isRelayed);
    }

    /** Sends a request to the control plane. */
    void administer(AdminRequest request, Consumer<AdminResponse> then) {
        routers.administer(network.io.group().next(), request, then);
    }

    /**
     * Returns how the credentials and audit settings of the routers differ. One thread calls it.
     */
    List<Condition> compareRouters(AccessKeys keys) {
        return comparison.check(
                keys.identities().digest(),
                nodes.current().nodes(),
                levels.inForce(),
                System.nanoTime());
    }

    void linkLost(NodeId other) {
        relaying.linkLost(other);
    }

    /** Passes a new list of nodes to all parts, or stops the process if this node was removed. */
    private void setNodes(NodeList present, StartedRoles roles, NodeStart entry) {
        if (present.find(self).isEmpty()) {
            stop.accept("the node was taken out of the cluster");
            return;
        }
        direct.setPeers(entry.addressesOfOthers(present, self));
        relaying.setNodes(present.nodes());
        speedWatch.setNodes(present.nodes());
        routers.setNodes(present.nodes());
        roles.runtime.setNodes(present);
        roles.canaries.ifPresent(part -> part.setNodes(present.nodes()));
    }

    /**
     * Adopts a higher feature level. The directory records it before anything of that level is
     * written, and the other nodes learn of it before they get such a message. So a loop waits for
     * the disk once for each level.
     */
    private void raise(int level) {
        runtime().ifPresent(runtime -> runtime.raise(level));
        direct.announceLevels();
        network.io.tls().ifPresent(tls -> tls.levelInForce(level));
        levelListeners.forEach(Runnable::run);
    }

    private void sendFromRouter(Envelope envelope) {
        relaying.send(Compatibility.ofRouter(envelope, levels.inForce()));
    }

    /** Handles a message from another node. */
    private void receive(Envelope envelope, int wireBytes) {
        Envelope forRole = relaying.receive(envelope);
        if (forRole != null) {
            deliver(forRole, wireBytes);
        }
    }

    private void deliver(Envelope envelope, int wireBytes) {
        if (envelope.to().role() == Address.Role.ROUTER) {
            routers.deliver(envelope);
        } else if (envelope.message() instanceof CanaryMessage message) {
            canaries().ifPresent(own -> own.receive(envelope.from().node(), message));
        } else if (envelope.message() instanceof SpeedMessage message) {
            speedWatch.receive(envelope.from().node(), message);
        } else if (envelope.message() instanceof Message.OfRouterSettings routerSettings) {
            comparison.receive(envelope.from().node(), routerSettings, System.nanoTime());
        } else if (ProcessMonitor.handles(envelope)) {
            resources.monitor().answer(envelope, relaying);
        } else {
            started.ifPresent(roles -> roles.runtime.deliver(envelope, wireBytes));
        }
    }

    private final class TransportListener implements RpcTransport.LossListener {
        @Override
        public void undelivered(Envelope envelope) {
            relaying.undelivered(envelope);
        }

        /** Answers a request that an older node cannot read, on behalf of that node. */
        @Override
        public void notUnderstood(Envelope envelope) {
            if (envelope.message() instanceof AdminCall(long callId, var request)) {
                deliver(
                        new Envelope(
                                envelope.to(),
                                envelope.from(),
                                new AdminAnswer(callId, Compatibility.answerOfOlder(request))),
                        0);
            } else {
                undelivered(envelope);
            }
        }

        @Override
        public void disconnected(NodeId lost) {
            linkLost(lost);
        }

        @Override
        public void onStaleCopy(String reason) {
            runtime()
                    .ifPresent(
                            runtime -> Thread.ofVirtual().start(() -> runtime.onStaleCopy(reason)));
        }

        @Override
        public void onDuplicateProcess(String reason) {
            stop.accept(reason + ": delete the copy that is not needed");
        }
    }

    private void nodeFailed(Throwable cause) {
        stop.accept(
                "the node has stopped: "
                        + (cause instanceof UncheckedIOException ? cause.getMessage() : cause));
    }
}
