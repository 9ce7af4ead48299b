package dev.stator.controlplane.autoadmin;

import dev.stator.controlplane.autoadmin.archive.SpoolReporter;
import dev.stator.controlplane.autoadmin.context.AdminClock;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.controlplane.autoadmin.context.AdminPeriods;
import dev.stator.controlplane.autoadmin.context.LeaderChanges;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.controlplane.autoadmin.reports.TableDescriptions;
import dev.stator.controlplane.autoadmin.tables.EncryptionKeyWarnings;
import dev.stator.controlplane.autoadmin.tables.HeldAnswers;
import dev.stator.controlplane.autoadmin.workers.OwnParts;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.AskArchiveSettings;
import dev.stator.protocol.messages.Message.OrderSpool;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.AskUsage;
import dev.stator.protocol.messages.MetadataMessage.ContentsCounted;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.messages.MetadataMessage.GroupProgress;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.GroupsEnded;
import dev.stator.protocol.messages.MetadataMessage.ProgressReported;
import dev.stator.protocol.messages.MetadataMessage.PushNodes;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.messages.ThrottlingMessage.PushThrottling;
import dev.stator.protocol.messages.WorkerMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The control plane. Every node runs one auto-admin. The one beside the leader of the system group
 * acts; the others redirect clients to it. It stores every change of metadata in the system group
 * before it acts, and it reads and writes only through the replica on its own node. So an
 * auto-admin that was deposed without knowing it can do no harm.
 *
 * <pre>
 * IDLE      another node leads; this one collects the reports that it is sent, and does parts
 * LEADING   an {@link AdminTerm} reads all records, takes changes and resumes unfinished work
 * </pre>
 *
 * One thread owns it. All times in nanoseconds come from one monotonic clock.
 */
public final class AutoAdmin {
    /**
     * How long a term outlasts the loss of leadership, to learn the outcome of a client's write.
     */
    private static final long LAST_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Address self;
    private final KnownReports<GroupRoute> routes = KnownReports.ofRoutes();
    private final KnownReports<GroupContents> contents = KnownReports.ofContents();
    private final KnownReports<GroupProgress> progress = KnownReports.ofProgress();
    private final LeaderChanges leaderChanges = new LeaderChanges();
    private final HeldAnswers answers = new HeldAnswers();
    private final AdminClock clock = new AdminClock();
    private final AdminContext.Environment environment;
    private final AdminTerm.RetainedState retained;
    private final SpoolReporter spool;
    private final OwnParts parts;
    private final Consumer<Envelope> send;

    /** The shards of this node that have reported. */
    private final Set<Address> shards = new LinkedHashSet<>();

    private @Nullable AdminTerm term;

    /** When the term lost its leadership; empty while it leads. */
    private OptionalLong deposedAtNanos = OptionalLong.empty();

    /**
     * @param initialNodes the nodes that formed the cluster
     */
    public AutoAdmin(
            Address self,
            List<ClusterNode> initialNodes,
            AdminPeriods periods,
            Consumer<Envelope> send,
            AdminHost host) {
        this.self = self;
        this.send = send;
        this.spool = new SpoolReporter(host);
        this.parts = new OwnParts(self, host, send);
        this.environment =
                new AdminContext.Environment(
                        self,
                        List.copyOf(initialNodes),
                        routes,
                        progress,
                        new TableDescriptions(contents),
                        clock,
                        periods,
                        host,
                        send);
        this.retained =
                new AdminTerm.RetainedState(
                        leaderChanges,
                        answers,
                        new EncryptionKeyWarnings(host::encryptionKeyNamed));
    }

    /**
     * Called when this node's replica of the system group gains or loses the leadership.
     *
     * @param ballotRound the round of the ballot in which it leads
     */
    public void systemLeadership(
            long ballotRound, boolean leading, long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        AdminTerm current = term;
        if (current != null && !leading) {
            deposedAtNanos = OptionalLong.of(deposedAtNanos.orElse(nowNanos));
            current.setInDoubt();
            endIfDeposed();
        } else if (current != null
                && (current.ballotRound() != ballotRound || deposedAtNanos.isPresent())) {
            end(current);
        }
        if (leading && term == null) {
            parts.clear();
            term = new AdminTerm(environment, retained, ballotRound);
        }
        finish();
    }

    /**
     * Ends a deposed term unless a client waits for a write. A leader that transfers its leadership
     * has committed or refused every write, so that answer arrives soon.
     */
    private void endIfDeposed() {
        AdminTerm current = term;
        if (current != null
                && deposedAtNanos.isPresent()
                && (!current.writesForClient()
                        || clock.nowNanos() - deposedAtNanos.getAsLong() >= LAST_ANSWER_NANOS)) {
            end(current);
        }
    }

    private void end(AdminTerm current) {
        term = null;
        deposedAtNanos = OptionalLong.empty();
        current.end();
    }

    /** Handles a message for auto-admin. */
    public void receive(Envelope envelope, long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        switch (envelope.message()) {
            case AdminCall(long callId, AdminRequest request) ->
                    call(request, new Caller(envelope.from(), callId));
            case PushRoutes(List<GroupRoute> reported) -> reported.forEach(this::onRoute);
            case ReplicasHeld held -> onReplicasReported(envelope, held.groups());
            case ContentsCounted(List<GroupContents> counted) ->
                    counted.forEach(report -> contents.put(report, clock.nowNanos()));
            case GroupsEnded(var groups) ->
                    List.of(routes, contents, progress).forEach(known -> known.forget(groups));
            case ProgressReported(List<GroupProgress> reports) ->
                    reports.forEach(report -> progress.put(report, clock.nowNanos()));
            case PushNodes(NodeList nodes) -> environment.host().nodesKnown(nodes);
            case PushThrottling(var setting) -> environment.host().throttlingKnown(setting);
            case AskUsage(long callId) ->
                    send.accept(
                            new Envelope(
                                    self,
                                    envelope.from(),
                                    new UsageReported(callId, environment.host().usage())));
            case MetadataMessage.PushProvisioned(long units) -> {
                environment.host().provisionedKnown(units);
                var capacity =
                        new MetadataMessage.CapacityReported(environment.host().capacityUnits());
                send.accept(new Envelope(self, envelope.from(), capacity));
            }
            case AskArchiveSettings ask ->
                    send.accept(new Envelope(self, envelope.from(), spool.settings(ask)));
            case OrderSpool order ->
                    spool.apply(envelope.from().node(), order)
                            .ifPresent(reports ->
                                    send.accept(new Envelope(self, envelope.from(), reports)));
            case WorkerMessage.OrderParts order -> {
                // A term has this node's workers for itself.
                if (term == null) {
                    parts.apply(envelope.from(), order, nowNanos);
                }
            }
            case Message other when Recipients.isFor(other, Address.Role.ADMIN) -> {
                if (term != null) {
                    term.receive(envelope);
                }
            }
            case Message other ->
                    throw new IllegalArgumentException("not for auto-admin: " + other);
        }
        finish();
    }

    /**
     * Called when a push to MemDS has failed because the node's process does not run, so that its
     * MemDS has lost all state. It must not be called for a node that is only unreachable.
     */
    public void stopped(NodeId node, long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        if (term != null) {
            term.stopped(node);
        }
        finish();
    }

    /** Advances the time. The host calls it about every 50 ms. */
    public void tick(long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        answers.expire(nowNanos);
        if (term != null) {
            term.tick();
        } else {
            leaderChanges.forget(nowNanos);
            parts.tick(nowNanos);
        }
        finish();
    }

    private void begin(long nowNanos, long wallMillis) {
        clock.set(nowNanos, wallMillis);
        if (term != null) {
            term.begin(nowNanos);
        }
    }

    private void finish() {
        endIfDeposed();
        if (term != null) {
            term.finish();
        }
    }

    private void onReplicasReported(Envelope envelope, List<GroupId> groups) {
        if (envelope.from().node().equals(self.node())) {
            shards.add(envelope.from());
            sendSystemRoute(envelope.from());
            // Leaders repeat their routes only to the system group's members.
            groups.forEach(group ->
                    routes.find(group).ifPresent(route -> routes.put(route, clock.nowNanos())));
        }
        if (term != null) {
            term.receive(envelope);
        }
    }

    /** Tells a shard of this node where to send its reports. */
    private void sendSystemRoute(Address shard) {
        routes.find(GroupId.SYSTEM)
                .ifPresent(route ->
                        send.accept(new Envelope(self, shard, new PushRoutes(List.of(route)))));
    }

    private void onRoute(GroupRoute route) {
        Optional<GroupRoute> before = routes.put(route, clock.nowNanos());
        if (before.isPresent() && !isChanged(route, before.get())) {
            return;
        }
        before.ifPresent(known -> changed(known, route));
        if (route.group().equals(GroupId.SYSTEM)) {
            shards.forEach(this::sendSystemRoute);
        }
        if (term != null) {
            term.onRouteReported(route.group());
        }
    }

    private static boolean isChanged(GroupRoute route, GroupRoute known) {
        return route.ballotRound() >= known.ballotRound()
                && !(route.leader().equals(known.leader())
                        && route.members().equals(known.members()));
    }

    private void changed(GroupRoute before, GroupRoute after) {
        leaderChanges.note(before, after, clock.nowNanos());
        if (after.leader().equals(self.node())) {
            environment.host().groupChanged(before, after);
        }
    }

    private void call(AdminRequest request, Caller caller) {
        if (request instanceof AdminRequest.ToEachNode own) {
            environment.host().describe(own, caller);
        } else if (term != null) {
            term.request(request, caller);
        } else {
            Optional<NodeId> leader = routes.find(GroupId.SYSTEM).map(GroupRoute::leader);
            caller.accept(
                    new AdminResponse.NotLeader(leader.filter(node -> !node.equals(self.node()))));
        }
    }

    /** Sends the answer to the sender of a call. */
    private final class Caller implements Consumer<AdminResponse> {
        private final Address address;
        private final long callId;

        Caller(Address address, long callId) {
            this.address = address;
            this.callId = callId;
        }

        @Override
        public void accept(AdminResponse response) {
            send.accept(new Envelope(self, address, new AdminAnswer(callId, response)));
        }
    }

    /** Returns whether this auto-admin has no change in progress, and its node no part. */
    public boolean isIdle() {
        return term == null ? parts.isIdle() : term.isIdle();
    }

    /** Returns whether a term of this auto-admin is in progress. */
    public boolean isLeading() {
        return term != null;
    }
}
