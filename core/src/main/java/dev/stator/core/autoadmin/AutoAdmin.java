package dev.stator.core.autoadmin;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.AdminMessage.AdminAnswer;
import dev.stator.core.wire.AdminMessage.AdminCall;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.MetadataMessage.AskUsage;
import dev.stator.core.wire.MetadataMessage.ContentsCounted;
import dev.stator.core.wire.MetadataMessage.GroupContents;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.MetadataMessage.GroupsEnded;
import dev.stator.core.wire.MetadataMessage.ProgressTold;
import dev.stator.core.wire.MetadataMessage.PushNodes;
import dev.stator.core.wire.MetadataMessage.PushRoutes;
import dev.stator.core.wire.MetadataMessage.UsageTold;
import dev.stator.core.wire.NodeList;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The control plane, one on each node. The one beside the leader of the system group acts; the
 * others say who that is. All that it decides is in the items of the system group before it is
 * done, and is read and written through the replica on its own node only: one that was deposed and
 * does not know it yet can do no harm.
 *
 * <pre>
 * IDLE      another one leads; knows who, and listens who leads the groups
 * LEADING   a {@link Tenure}: reads all tables, then takes changes and completes what is unfinished
 * </pre>
 *
 * Owned by one thread. All times are of one clock that does not go back.
 */
public final class AutoAdmin {
    /** For so long a tenure outlasts its leadership to hear what became of a client's change. */
    private static final long LAST_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Address self;
    private final KnownReports<GroupRoute> routes = KnownReports.ofRoutes();
    private final KnownReports<GroupContents> contents = KnownReports.ofContents();
    private final KnownReports<GroupProgress> progress = KnownReports.ofProgress();
    private final LeaderChanges leaderChanges = new LeaderChanges();
    private final HeldAnswers answers = new HeldAnswers();
    private final AdminClock clock = new AdminClock();
    private final AdminContext.Surroundings surroundings;
    private final Tenure.Lasting lasting;
    private final Consumer<Envelope> send;
    private @Nullable Tenure tenure;

    /** Since when the tenure is without its leadership. */
    private OptionalLong deposedAtNanos = OptionalLong.empty();

    /**
     * @param founders the nodes that the cluster began with
     */
    public AutoAdmin(
            Address self,
            List<ClusterNode> founders,
            AdminPeriods periods,
            Consumer<Envelope> send,
            AdminHost host) {
        this.self = self;
        this.send = send;
        this.surroundings =
                new AdminContext.Surroundings(
                        self,
                        List.copyOf(founders),
                        routes,
                        progress,
                        new Descriptions(contents),
                        clock,
                        periods,
                        host,
                        send);
        this.lasting = new Tenure.Lasting(leaderChanges, answers, new NamedKeys(host::keyNamed));
    }

    /**
     * The replica of the system group on this node came to lead, or leads no more.
     *
     * @param ballotRound in which it leads
     */
    public void systemLeadership(
            long ballotRound, boolean leading, long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        Tenure present = tenure;
        if (present != null && !leading) {
            deposedAtNanos = OptionalLong.of(deposedAtNanos.orElse(nowNanos));
            present.doubt();
            endIfDeposed();
        } else if (present != null
                && (present.term() != ballotRound || deposedAtNanos.isPresent())) {
            end(present);
        }
        if (leading && tenure == null) {
            tenure = new Tenure(surroundings, lasting, ballotRound);
        }
        finish();
    }

    /**
     * A leader that hands over has committed or refused each write, and the answer is on its way.
     */
    private void endIfDeposed() {
        Tenure present = tenure;
        if (present != null
                && deposedAtNanos.isPresent()
                && (!present.writesForClient()
                        || clock.nowNanos() - deposedAtNanos.getAsLong() >= LAST_ANSWER_NANOS)) {
            end(present);
        }
    }

    private void end(Tenure present) {
        tenure = null;
        deposedAtNanos = OptionalLong.empty();
        present.end();
    }

    /** A message for auto-admin arrived. */
    public void receive(Envelope envelope, long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        switch (envelope.message()) {
            case AdminCall(long callId, AdminRequest request) ->
                    call(request, new Caller(envelope.from(), callId));
            case PushRoutes(List<GroupRoute> reported) -> reported.forEach(this::note);
            case ContentsCounted(List<GroupContents> counted) ->
                    counted.forEach(report -> contents.put(report, clock.nowNanos()));
            case GroupsEnded(var groups) ->
                    List.of(routes, contents, progress).forEach(known -> known.forget(groups));
            case ProgressTold(List<GroupProgress> told) ->
                    told.forEach(report -> progress.put(report, clock.nowNanos()));
            case PushNodes(NodeList nodes) -> surroundings.host().nodesKnown(nodes);
            case AskUsage(long callId) ->
                    send.accept(
                            new Envelope(
                                    self,
                                    envelope.from(),
                                    new UsageTold(callId, surroundings.host().usage())));
            case Message other when other.isFor(Address.Role.ADMIN) -> {
                if (tenure != null) {
                    tenure.receive(envelope);
                }
            }
            case Message other ->
                    throw new IllegalArgumentException("not for auto-admin: " + other);
        }
        finish();
    }

    /**
     * A push to MemDS did not arrive, as the node does not run: what it knew is gone with it. Not
     * to be called of a node that is only out of reach.
     */
    public void stopped(NodeId node, long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        if (tenure != null) {
            tenure.stopped(node);
        }
        finish();
    }

    /** Time passed. To be called about every 50 ms. */
    public void tick(long nowNanos, long wallMillis) {
        begin(nowNanos, wallMillis);
        answers.expire(nowNanos);
        if (tenure != null) {
            tenure.tick();
        } else {
            leaderChanges.forget(nowNanos);
        }
        finish();
    }

    private void begin(long nowNanos, long wallMillis) {
        clock.set(nowNanos, wallMillis);
        if (tenure != null) {
            tenure.begin(nowNanos);
        }
    }

    private void finish() {
        endIfDeposed();
        if (tenure != null) {
            tenure.finish();
        }
    }

    private void note(GroupRoute route) {
        routes.find(route.group())
                .filter(before -> isNews(route, before))
                .ifPresent(before -> changed(before, route));
        routes.put(route, clock.nowNanos());
        if (tenure != null) {
            tenure.led(route.group());
        }
    }

    private static boolean isNews(GroupRoute route, GroupRoute known) {
        return route.ballotRound() >= known.ballotRound()
                && !(route.leader().equals(known.leader())
                        && route.members().equals(known.members()));
    }

    private void changed(GroupRoute before, GroupRoute after) {
        leaderChanges.note(before, after, clock.nowNanos());
        if (after.leader().equals(self.node())) {
            surroundings.host().groupChanged(before, after);
        }
    }

    private void call(AdminRequest request, Caller caller) {
        if (request instanceof AdminRequest.ToEachNode own) {
            surroundings.host().describe(own, caller);
        } else if (tenure != null) {
            tenure.request(request, caller);
        } else {
            Optional<NodeId> leader = routes.find(GroupId.SYSTEM).map(GroupRoute::leader);
            caller.accept(
                    new AdminResponse.NotLeader(leader.filter(node -> !node.equals(self.node()))));
        }
    }

    /** Who waits for an answer. */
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

    /** Whether it only keeps MemDS up to date, or does not act. */
    public boolean isQuiet() {
        return tenure == null || tenure.isQuiet();
    }

    /** Whether this one acts. */
    public boolean isLeading() {
        return tenure != null;
    }
}
