package dev.stator.controlplane.autoadmin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.context.AdminPeriods;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.controlplane.autoadmin.records.SystemStore;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage.DefineTable;
import dev.stator.protocol.messages.IndexMessage.EndStreamShard;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.messages.MembershipMessage.ChangeMembers;
import dev.stator.protocol.messages.MembershipMessage.NotifyRemoved;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.DropReplica;
import dev.stator.protocol.messages.Message.HostReplica;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.Message.ReplicaDropped;
import dev.stator.protocol.messages.Message.ReplicaHosted;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.GroupsEnded;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.messages.StreamRepairMessage.AskNeed;
import dev.stator.protocol.messages.StreamRepairMessage.NeedReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.nodes.Slowness;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Three nodes, each with an auto-admin, a MemDS node, and a storage node of which only the list of
 * replicas is real; and a network that a seed makes lose, delay, repeat and reorder. Calls are
 * never repeated, since connections do not repeat. Checks on the way that no replica of a living
 * table is dropped, and that nothing is hosted or activated too early.
 */
public final class SmallWorld {
    public static final long WALL_MILLIS = 1_700_000_000_000L;
    private static final int TICK_MILLIS = 50;
    private static final int REPORT_MILLIS = 100;
    private static final long REPLACE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** What goes wrong, in percent, and how long messages take at most. */
    public record Faults(int lost, int repeated, int unknownOutcomes, int maxDelayMillis) {
        static final Faults NONE = new Faults(0, 0, 0, 2);
        static final Faults MANY = new Faults(10, 10, 15, 300);
    }

    private record Event(long atMillis, long number, Runnable action) {}

    /** One node. */
    public final class Host {
        final NodeId node;
        public final TreeMap<GroupId, ReplicaDescriptor> held = new TreeMap<>();
        public final TreeSet<GroupId> dropped = new TreeSet<>();
        AutoAdmin admin;
        public MemDs memDs;
        boolean up = true;
        long notifiedMillis;

        /** The round in which its replica of the system group last led. */
        long round;

        /** The usage that the node reports. */
        public NodeUsage usage = NodeUsage.NONE;

        public Optional<ArchivePort> archive = Optional.empty();
        public Optional<OldArchivePort> oldArchives = Optional.empty();
        public ThrottlingSetting throttling = ThrottlingSetting.DEFAULT;
        public JobWorker worker = JobWorker.NONE;
        public boolean hasBuckets;
        public long capacityUnits = Integer.MAX_VALUE;
        public long provisionedUnits;

        public Host(NodeId node) {
            this.node = node;
            admin = newAdmin();
            memDs = newMemDs();
        }

        private AutoAdmin newAdmin() {
            return new AutoAdmin(
                    Address.admin(node),
                    initialNodes,
                    new AdminPeriods(
                            TableCaching.CACHES_ELSEWHERE_NANOS,
                            streamPeriods,
                            REPLACE_AFTER_NANOS,
                            REPLACE_AFTER_NANOS,
                            0),
                    SmallWorld.this::transmit,
                    new PlainAdminHost() {
                        @Override
                        public void encryptionKeyNamed(TableDescriptor table) {
                            namedKeys.add(table);
                        }

                        @Override
                        public NodeUsage usage() {
                            return usage;
                        }

                        @Override
                        public long capacityUnits() {
                            return capacityUnits;
                        }

                        @Override
                        public void provisionedKnown(long units) {
                            provisionedUnits = units;
                        }

                        @Override
                        public NodeSpeeds speeds() {
                            return new NodeSpeeds(slow, new TreeMap<>());
                        }

                        @Override
                        public Optional<ArchivePort> archive() {
                            return archive;
                        }

                        @Override
                        public Optional<OldArchivePort> oldArchives() {
                            return oldArchives;
                        }

                        @Override
                        public JobWorker jobWorker() {
                            return worker;
                        }

                        @Override
                        public boolean dividesWork() {
                            return dividesWork;
                        }

                        @Override
                        public boolean hasBuckets() {
                            return hasBuckets;
                        }

                        @Override
                        public int shardsOfEachTable() {
                            return shards;
                        }

                        @Override
                        public void throttlingKnown(ThrottlingSetting setting) {
                            throttling = setting;
                        }

                        @Override
                        public int offeredLevel() {
                            return offeredLevel;
                        }

                        @Override
                        public void levelInForce(int level) {
                            levelInForce = level;
                        }
                    });
        }

        private MemDs newMemDs() {
            return new MemDs(Address.memDs(node), SmallWorld.this::transmit, () -> {});
        }

        void restartMemDs() {
            memDs = newMemDs();
        }
    }

    final Random random;
    public final SystemStore store = new SystemStore();
    public final TreeMap<NodeId, Host> hosts = new TreeMap<>();
    public final Map<Long, AdminResponse> answers = new TreeMap<>();
    public final List<Envelope> transmitted = new ArrayList<>();
    public Faults faults = Faults.NONE;

    /** The tables that an auto-admin has reported as naming an encryption key. */
    public final List<TableDescriptor> namedKeys = new ArrayList<>();

    private final WorldChecker checker = new WorldChecker(this);
    private final StreamPeriods streamPeriods;
    public final DefinedPartitions partitions = new DefinedPartitions();

    /** The initial nodes that auto-admins get when they start. */
    public List<ClusterNode> initialNodes = SampleTables.NODES;

    /** The nodes whose replicas still fetch stream records. */
    public List<NodeId> lackRecords = List.of();

    /** The feature level that all nodes offer. */
    public int offeredLevel = FeatureLevel.HIGHEST;

    int shards = 1;

    public int levelInForce;
    public boolean dividesWork;

    /** Whether partitions confirm their indexes, and whether they report them as backfilled. */
    public boolean knowsIndexes = true;

    public boolean isBackfilled = true;

    /** Whether leaders carry out requested changes of members. */
    public boolean changesMembers = true;

    /** The nodes that all know to be slow. */
    public final TreeMap<NodeId, Slowness> slow = new TreeMap<>();

    /** Messages that never arrive. */
    public Predicate<Envelope> isLost = _ -> false;

    /** Gets the messages for routers other than instance zero, which stands for the test. */
    public Consumer<Envelope> routers = _ -> {};

    /** The time until which every node claims to keep stream records. */
    public long changesKeptUntilMillis;

    /** Groups whose replicas are there and never answer for their partition. */
    public final TreeSet<GroupId> leaderless = new TreeSet<>();

    /** The number of the message before whose delivery {@link #interrupt} runs. */
    public long interruptAt = -1;

    public Runnable interrupt = () -> {};

    /** All groups that were reported to any node as ended. */
    public GroupRanges ended = GroupRanges.NONE;

    /** Gets the requests to split and to dismiss a former member, which a test carries out. */
    Consumer<Envelope> groupLeaders = _ -> {};

    /** Runs at each request to drop a replica. */
    public Runnable whenDropping = () -> {};

    private final PriorityQueue<Event> events =
            new PriorityQueue<>((a, b) ->
                    a.atMillis != b.atMillis
                            ? Long.compare(a.atMillis, b.atMillis)
                            : Long.compare(a.number, b.number));
    private final TreeMap<GroupId, GroupRoute> leaders = new TreeMap<>();
    private Optional<NodeId> systemLeader = Optional.empty();
    private Optional<NodeId> cutOff = Optional.empty();
    private long systemRound;
    private long eventNumber;
    private long delivered;
    private long lastCall;
    public long nowMillis;
    public long wallAheadMillis;

    public SmallWorld(long seed) {
        this(seed, StreamPeriods.DEFAULT);
    }

    public SmallWorld(long seed, long streamRetentionMillis) {
        this(seed, new StreamPeriods(streamRetentionMillis, StreamPeriods.DEFAULT.shardMillis()));
    }

    public SmallWorld(long seed, StreamPeriods streamPeriods) {
        this.streamPeriods = streamPeriods;
        random = new Random(seed);
        for (ClusterNode node : SampleTables.NODES) {
            start(node.node());
        }
        store.whenActivated = checker::checkHosted;
    }

    /** Starts one more node. */
    public void start(NodeId node) {
        Host host = new Host(node);
        hosts.put(node, host);
        every(TICK_MILLIS, () -> tick(host));
        every(REPORT_MILLIS, () -> report(host));
    }

    // ---- Time

    private void at(long millis, Runnable action) {
        events.add(new Event(millis, eventNumber++, action));
    }

    private void every(int millis, Runnable action) {
        at(
                nowMillis + millis,
                () -> {
                    action.run();
                    every(millis, action);
                });
    }

    public void run(int millis) {
        long end = nowMillis + millis;
        while (true) {
            Event next = events.peek();
            if (next == null || next.atMillis > end) {
                nowMillis = end;
                return;
            }
            events.remove();
            nowMillis = next.atMillis;
            next.action.run();
        }
    }

    public long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis) - TimeUnit.DAYS.toNanos(1);
    }

    public long wallMillis() {
        return WALL_MILLIS + nowMillis + wallAheadMillis;
    }

    // ---- Network

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    public void transmit(Envelope envelope) {
        transmitted.add(envelope);
        if (chance(faults.lost) || isLost.test(envelope)) {
            return;
        }
        later(envelope);
        boolean isCall =
                envelope.message() instanceof PartitionCall
                        || envelope.message() instanceof AdminCall;
        if (!isCall && chance(faults.repeated)) {
            later(envelope);
        }
    }

    private void later(Envelope envelope) {
        at(nowMillis + random.nextInt(faults.maxDelayMillis), () -> deliver(envelope));
    }

    private void deliver(Envelope envelope) {
        if (delivered++ == interruptAt) {
            interrupt.run();
        }
        if (isCut(envelope.from().node()) != isCut(envelope.to().node())) {
            return;
        }
        if (envelope.to().role() == Address.Role.ROUTER) {
            if (envelope.to().instance() != 0) {
                routers.accept(envelope);
            } else if (envelope.message()
                    instanceof AdminAnswer(long callId, AdminResponse response)) {
                answers.putIfAbsent(callId, response);
            }
            return;
        }
        Host host = host(envelope.to().node());
        if (!host.up) {
            return;
        }
        switch (envelope.to().role()) {
            case ADMIN -> host.admin.receive(envelope, nowNanos(), wallMillis());
            case MEMDS -> host.memDs.receive(envelope, nowNanos());
            case STORAGE -> stored(host, envelope);
            case ROUTER -> throw new AssertionError(envelope);
        }
    }

    public long messagesDelivered() {
        return delivered;
    }

    public Host host(NodeId node) {
        Host host = hosts.get(node);
        if (host == null) {
            throw new AssertionError("no such node: " + node);
        }
        return host;
    }

    // ---- Storage nodes

    private void stored(Host host, Envelope envelope) {
        switch (envelope.message()) {
            case PartitionCall call -> {
                PartitionResponse response = called(host, call);
                transmit(
                        new Envelope(
                                envelope.to(),
                                envelope.from(),
                                new PartitionAnswer(call.callId(), response)));
            }
            case AskNeed ask ->
                    reply(
                            envelope,
                            new NeedReported(ask.callId(), lackRecords.contains(host.node)));
            case HostReplica(long callId, ReplicaDescriptor descriptor) -> {
                GroupId group = descriptor.group();
                assertThat(store.wasGiven(group)).as("hosted before it was committed").isTrue();
                if (!host.dropped.contains(group)) {
                    host.held.putIfAbsent(group, descriptor);
                }
                reply(envelope, new ReplicaHosted(callId, group));
            }
            case DropReplica(long callId, GroupId group) -> {
                whenDropping.run();
                store.tableOf(group)
                        .ifPresent(table ->
                                assertThat(table.status())
                                        .as("dropped: %s of %s", group, table)
                                        .matches(_ -> WorldChecker.mayBeDropped(table, group)));
                if (host.held.remove(group) != null) {
                    host.dropped.add(group);
                }
                reply(envelope, new ReplicaDropped(callId, group));
            }
            case ChangeMembers change -> changeMembers(host, change);
            case PushRoutes _ -> {}
            case GroupsEnded(GroupRanges groups) -> {
                ended = ended.with(groups.ranges());
                checker.checkNoneHasEnded();
            }
            case SplitPartition _, NotifyRemoved _ -> groupLeaders.accept(envelope);
            case DefineTable define -> defined(host, envelope, define);
            case EndStreamShard end -> endStreamShard(host, envelope, end);
            case Message other -> throw new AssertionError("not expected: " + other);
        }
    }

    /** Changes the members at once, because there are no items to copy. */
    private void changeMembers(Host leader, ChangeMembers change) {
        ReplicaDescriptor before = leader.held.get(change.group());
        GroupRoute route = leaders.get(change.group());
        if (before == null || route == null || !changesMembers) {
            return;
        }
        hosts.values().forEach(host -> host.held.remove(change.group()));
        for (Member member : change.members()) {
            host(member.node()).held.put(change.group(), before.withMembers(change.members()));
        }
        leaders.put(
                change.group(),
                new GroupRoute(
                        change.group(), route.leader(), change.members(), route.ballotRound()));
    }

    private void defined(Host host, Envelope envelope, DefineTable define) {
        if (!knowsIndexes
                || leaderless.contains(define.group())
                || !host.held.containsKey(define.group())) {
            return;
        }
        List<TableId> all = new ArrayList<>();
        for (SecondaryIndex.Global index : define.definition().schema().globalIndexes()) {
            all.add(index.placement().id());
        }
        reply(
                envelope,
                new TableDefined(
                        define.callId(),
                        define.group(),
                        define.version(),
                        isBackfilled ? all : List.of(),
                        partitions.define(define).stream()));
    }

    private void endStreamShard(Host host, Envelope envelope, EndStreamShard end) {
        if (leaderless.contains(end.group()) || !host.held.containsKey(end.group())) {
            return;
        }
        DefinedPartitions.Known known = partitions.endStreamShard(end);
        reply(
                envelope,
                new TableDefined(
                        end.callId(), end.group(), known.version(), List.of(), known.stream()));
    }

    private void reply(Envelope question, Message answer) {
        transmit(new Envelope(question.to(), question.from(), answer));
    }

    private PartitionResponse called(Host host, PartitionCall call) {
        assertThat(call.group()).isEqualTo(GroupId.SYSTEM);
        if (call.request() instanceof PartitionRequest.FindKeptChanges) {
            return new PartitionResponse.KeptChanges(changesKeptUntilMillis);
        }
        if (!systemLeader.equals(Optional.of(host.node)) || !call.isOfTerm(host.round)) {
            return new PartitionResponse.NotLeader(systemLeader);
        }
        if (chance(faults.unknownOutcomes)) {
            store.serveUnconfirmed(call.request(), random.nextBoolean());
            return new PartitionResponse.Indeterminate();
        }
        if (chance(faults.lost)) {
            return new PartitionResponse.Unavailable("busy");
        }
        return store.serve(call.request(), true);
    }

    private void tick(Host host) {
        if (host.up) {
            host.admin.tick(nowNanos(), wallMillis());
        }
    }

    /** Elects leaders of the groups that this node is the first to be able to lead, and reports. */
    private void report(Host host) {
        if (!host.up) {
            return;
        }
        List<GroupRoute> routes = new ArrayList<>();
        for (ReplicaDescriptor replica : host.held.values()) {
            GroupRoute route = leaders.get(replica.group());
            if (route == null || !leads(route.leader(), replica)) {
                route = elect(replica).orElse(route);
            }
            if (route != null && route.leader().equals(host.node)) {
                routes.add(route);
            }
        }
        for (Host other : hosts.values()) {
            transmit(storageSays(host, Address.memDs(other.node), new PushRoutes(routes)));
            transmit(storageSays(host, Address.admin(other.node), new PushRoutes(routes)));
            transmit(
                    storageSays(
                            host,
                            Address.admin(other.node),
                            new ReplicasHeld(List.copyOf(host.held.keySet()))));
        }
    }

    private static Envelope storageSays(Host host, Address to, Message message) {
        return new Envelope(Address.storage(host.node), to, message);
    }

    private Optional<GroupRoute> elect(ReplicaDescriptor replica) {
        List<Member> able =
                replica.members().stream().filter(m -> leads(m.node(), replica)).toList();
        if (able.size() * 2 <= replica.members().size()) {
            return Optional.empty();
        }
        GroupRoute before = leaders.get(replica.group());
        long round = before == null ? 1 : before.ballotRound() + 1;
        GroupRoute route =
                new GroupRoute(replica.group(), able.getFirst().node(), replica.members(), round);
        leaders.put(replica.group(), route);
        return Optional.of(route);
    }

    private boolean leads(NodeId node, ReplicaDescriptor replica) {
        return host(node).up && host(node).held.containsKey(replica.group());
    }

    // ---- The system group

    /** The system group gets another leader; both auto-admins are notified after a delay. */
    public void lead(NodeId node) {
        systemLeader.ifPresent(before -> tell(host(before), systemRound, false));
        systemLeader = Optional.of(node);
        systemRound++;
        tell(host(node), systemRound, true);
    }

    /**
     * The system group gets another leader, and the auto-admin of the old one is never notified.
     */
    public void deposeSilently(NodeId newLeader) {
        systemLeader = Optional.of(newLeader);
        systemRound++;
        tell(host(newLeader), systemRound, true);
    }

    /** Makes the group serve this node again, without telling its auto-admin. */
    void serveAgain(NodeId node) {
        systemLeader = Optional.of(node);
    }

    private void tell(Host host, long round, boolean leading) {
        host.round = round;
        int delay = faults.maxDelayMillis * (leading ? 1 : 3);
        host.notifiedMillis = Math.max(host.notifiedMillis, nowMillis + random.nextInt(delay));
        AutoAdmin notified = host.admin;
        at(
                host.notifiedMillis,
                () -> {
                    if (host.up && notified == host.admin) {
                        notified.systemLeadership(round, leading, nowNanos(), wallMillis());
                    }
                });
    }

    public Optional<NodeId> systemLeader() {
        return systemLeader;
    }

    // ---- Crashes

    /** The process of the node ends; what it held on disk stays. */
    public void crash(NodeId node) {
        Host host = host(node);
        host.up = false;
        if (systemLeader.equals(Optional.of(node))) {
            systemLeader = Optional.empty();
        }
    }

    public void restart(NodeId node) {
        Host host = host(node);
        if (!host.up) {
            host.up = true;
            host.admin = host.newAdmin();
            host.memDs = host.newMemDs();
        }
    }

    public List<NodeId> up() {
        return hosts.values().stream().filter(host -> host.up).map(host -> host.node).toList();
    }

    /** Cuts a node off from all others, in both directions. */
    void cutOff(NodeId node) {
        cutOff = Optional.of(node);
    }

    private boolean isCut(NodeId node) {
        return cutOff.equals(Optional.of(node));
    }

    // ---- Clients

    /** Whether the MemDS node of this node says that there is no such table. */
    public boolean denies(NodeId node, String accountId, String tableName) {
        Address client = new Address(node, Address.Role.ROUTER, 0);
        long callId = ++lastCall;
        host(node)
                .memDs
                .receive(
                        new Envelope(
                                client,
                                Address.memDs(node),
                                new FindTable(callId, accountId, tableName)),
                        nowNanos());
        return transmitted
                .getLast()
                .message()
                .equals(new TableFound(callId, Optional.empty(), true));
    }

    /** Sends a request to a node's auto-admin, and returns the identifier of the call. */
    public long ask(NodeId node, AdminRequest request) {
        long callId = ++lastCall;
        Address client = new Address(node, Address.Role.ROUTER, 0);
        transmit(new Envelope(client, Address.admin(node), new AdminCall(callId, request)));
        return callId;
    }

    /** Asks the leader, and goes on when the change is written and not done yet. */
    public long begin(AdminRequest request) {
        long callId = ask(systemLeader.orElseThrow(), request);
        run(10);
        return callId;
    }

    /** Asks the leader, again until it knows that it leads, and waits for the answer. */
    public AdminResponse ask(AdminRequest request) {
        AdminResponse answer = answer(ask(systemLeader.orElseThrow(), request));
        for (int i = 0; i < 20 && answer instanceof AdminResponse.NotLeader; i++) {
            run(20);
            answer = answer(ask(systemLeader.orElseThrow(), request));
        }
        return answer;
    }

    /** Waits for the answer to what was asked under this identifier. */
    public AdminResponse answer(long callId) {
        for (int i = 0; i < 250 && !answers.containsKey(callId); i++) {
            run(20);
        }
        AdminResponse answer = answers.get(callId);
        if (answer == null) {
            throw new AssertionError("not answered: " + callId);
        }
        return answer;
    }

    /** Checks that the cluster has reached the state that its records describe. */
    public void checkSettled() {
        checker.checkSettled();
    }
}
