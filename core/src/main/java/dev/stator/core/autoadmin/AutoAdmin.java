package dev.stator.core.autoadmin;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.AdminMessage.AdminAnswer;
import dev.stator.core.wire.AdminMessage.AdminCall;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.Message.PartitionAnswer;
import dev.stator.core.wire.Message.ReplicaDropped;
import dev.stator.core.wire.Message.ReplicaHosted;
import dev.stator.core.wire.MetadataMessage.AskUsage;
import dev.stator.core.wire.MetadataMessage.ContentsCounted;
import dev.stator.core.wire.MetadataMessage.GroupContents;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.MetadataMessage.GroupsEnded;
import dev.stator.core.wire.MetadataMessage.ProgressTold;
import dev.stator.core.wire.MetadataMessage.PushNodes;
import dev.stator.core.wire.MetadataMessage.PushRoutes;
import dev.stator.core.wire.MetadataMessage.ReplicasHeld;
import dev.stator.core.wire.MetadataMessage.TablesTaken;
import dev.stator.core.wire.MetadataMessage.UsageTold;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeUsage;
import dev.stator.core.wire.SplitMessage;
import dev.stator.model.table.TableDescriptor;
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
    private final Clock clock = new Clock();
    private final Tenure.Surroundings surroundings;
    private final Consumer<Envelope> send;
    private @Nullable Tenure tenure;

    /** Since when the tenure is without its leadership. */
    private OptionalLong deposedAtNanos = OptionalLong.empty();

    /** The time of the current event, and the call identifiers, which are never used again. */
    static final class Clock {
        private long nowNanos;
        private long wallMillis;
        private long lastCallId;

        long nowNanos() {
            return nowNanos;
        }

        long wallMillis() {
            return wallMillis;
        }

        long newCallId() {
            return ++lastCallId;
        }
    }

    /**
     * How long things hold.
     *
     * @param routerCacheNanos for how long a router may go by a table as it was before a change
     *     that every MemDS node knows; zero where these let all routers know
     * @param standInAfterNanos how long a node is away before log replicas stand in for its own
     * @param replaceAfterNanos how long it is away before others get its replicas for good
     */
    public record Periods(
            long routerCacheNanos,
            StreamPeriods streams,
            long standInAfterNanos,
            long replaceAfterNanos) {
        /** Longer than most restarts of a process. */
        private static final long STAND_IN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(20);

        /** Long enough for a restart, and for a machine that is started anew. */
        private static final long REPLACE_AFTER_NANOS = TimeUnit.MINUTES.toNanos(10);

        public static Periods of(long routerCacheNanos) {
            return new Periods(
                    routerCacheNanos,
                    StreamPeriods.DEFAULT,
                    STAND_IN_AFTER_NANOS,
                    REPLACE_AFTER_NANOS);
        }

        public Periods withAbsence(long standInNanos, long replaceNanos) {
            return new Periods(routerCacheNanos, streams, standInNanos, replaceNanos);
        }

        public Periods withStreams(StreamPeriods periods) {
            return new Periods(routerCacheNanos, periods, standInAfterNanos, replaceAfterNanos);
        }
    }

    /**
     * How long things of streams hold.
     *
     * @param retentionMillis for how long a stream or a shard that ended is described
     * @param shardMillis how old a shard becomes before it ends and another one goes on from it
     */
    public record StreamPeriods(long retentionMillis, long shardMillis) {
        public static final StreamPeriods DEFAULT =
                new StreamPeriods(StreamRetention.MILLIS, ShardRollOver.MILLIS);
    }

    /** The process that auto-admin is in. Nothing here may call back. */
    public interface Host {
        /** Told once of each table whose owner counts on encryption with a key. */
        void keyNamed(TableDescriptor table);

        /** The highest feature level that every node of the cluster offers at present. */
        default int offeredLevel() {
            return FeatureLevel.HIGHEST;
        }

        /** This level is in force, and no lower one ever again. Told again and again. */
        default void levelInForce(int level) {}

        /** The cluster has these nodes, or had them a moment ago. Told again and again. */
        default void nodesKnown(NodeList nodes) {}

        /** Something has become of nodes or groups, for whoever reads the log. */
        default void happened(String event) {}

        /** A group that this node leads has a new leader, or new members. */
        default void groupChanged(GroupRoute before, GroupRoute after) {}

        /** Of a table and its indexes together; with so many none is split. */
        default int partitionsMax() {
            return Splitting.PARTITIONS_MAX;
        }

        /**
         * Over how many shards a new table or index is spread evenly. A child stays in the shard of
         * its parent, so a table never gets into more of them.
         */
        default int shardsOfEachTable() {
            return 1;
        }

        /**
         * Answers a question about the replicas of this node.
         *
         * @param reply only sends a message, so any thread may call it that may send
         */
        default void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
            reply.accept(FeatureLevel.NO_HEALTH_YET);
        }

        /** How full and how busy this node is. */
        default NodeUsage usage() {
            return NodeUsage.NONE;
        }
    }

    /**
     * @param founders the nodes that the cluster began with
     */
    public AutoAdmin(
            Address self,
            List<ClusterNode> founders,
            Periods periods,
            Consumer<Envelope> send,
            Host host) {
        this.self = self;
        this.send = send;
        this.surroundings =
                new Tenure.Surroundings(
                        self,
                        List.copyOf(founders),
                        routes,
                        progress,
                        leaderChanges,
                        new Descriptions(contents),
                        answers,
                        new NamedKeys(host::keyNamed),
                        clock,
                        periods,
                        host,
                        send);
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
            present.records().doubt(true); // A write that is refused is not tried again.
            endIfDeposed();
        } else if (present != null
                && (present.term() != ballotRound || deposedAtNanos.isPresent())) {
            end(present);
        }
        if (leading && tenure == null) {
            tenure = new Tenure(surroundings, ballotRound);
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
                && (!present.records().writesForClient()
                        || clock.nowNanos - deposedAtNanos.getAsLong() >= LAST_ANSWER_NANOS)) {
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
        NodeId from = envelope.from().node();
        Tenure present = tenure;
        switch (envelope.message()) {
            case AdminCall(long callId, AdminRequest request) ->
                    call(request, new Caller(envelope.from(), callId));
            case PushRoutes(List<GroupRoute> reported) -> reported.forEach(this::note);
            case ContentsCounted(List<GroupContents> counted) ->
                    counted.forEach(report -> contents.put(report, clock.nowNanos));
            case ReplicasHeld(List<GroupId> groups) -> {
                if (present != null) {
                    present.held(from, groups);
                    present.tellEnded(envelope.from());
                }
            }
            case GroupsEnded(var groups) ->
                    List.of(routes, contents, progress).forEach(known -> known.forget(groups));
            case ProgressTold(List<GroupProgress> told) ->
                    told.forEach(report -> progress.put(report, clock.nowNanos));
            case PushNodes(NodeList nodes) -> surroundings.host().nodesKnown(nodes);
            case AskUsage(long callId) ->
                    send.accept(
                            new Envelope(
                                    self,
                                    envelope.from(),
                                    new UsageTold(callId, surroundings.host().usage())));
            case UsageTold answer -> {
                if (present != null) {
                    present.told(from, answer);
                }
            }
            case PartitionAnswer(long callId, var response) -> {
                if (present != null) {
                    present.answered(callId, response);
                }
            }
            case TablesTaken answer -> {
                if (present != null) {
                    present.taken(from, answer);
                }
            }
            case ReplicaHosted(long _, GroupId group) -> {
                if (present != null) {
                    present.hosted(new GroupReplica(group, from));
                }
            }
            case ReplicaDropped(long _, GroupId group) -> {
                if (present != null) {
                    present.dropped(new GroupReplica(group, from));
                }
            }
            case TableDefined answer -> {
                if (present != null) {
                    present.defined(answer);
                }
            }
            case SplitMessage told when told.isFor(Address.Role.ADMIN) -> {
                if (present != null) {
                    present.splitting().told(from, told);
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
        clock.nowNanos = nowNanos;
        clock.wallMillis = wallMillis;
        if (tenure != null) {
            tenure.begin();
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
        routes.put(route, clock.nowNanos);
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
        leaderChanges.note(before, after, clock.nowNanos);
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
