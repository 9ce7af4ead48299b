package dev.stator.benchmarks.scale;

import dev.stator.archive.parts.PartWorker;
import dev.stator.archive.spool.Uploader;
import dev.stator.controlplane.autoadmin.placement.Placement;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.OrderSpool;
import dev.stator.protocol.messages.Message.SpoolReported;
import dev.stator.protocol.messages.MetadataMessage.AskUsage;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushNodes;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.WorkerMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.scrub.FileReport;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.tables.Contents;
import dev.stator.protocol.workers.WorkPart;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.report.ReportSender;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Storage nodes without logs and items. They report through the real {@link ReportSender}, upload
 * through real spools, and apply auto-admin's orders. In place of replication they share one record
 * of each group. One thread runs them all.
 */
final class StubNodes implements AutoCloseable {
    /** As long as a real log replica takes to get its vote (docs/benchmarks.md). */
    static final long CHANGE_MILLIS = 500;

    private static final long LEASE_MILLIS = 1_000;
    private static final long REPORT_MILLIS = 1_000;

    private static final class Group {
        final GroupId id;
        final TableId table;
        KeyRange range;
        List<Member> members = List.of();
        long ballotRound;
        boolean isChanging;
        @Nullable Node leader;
        @Nullable CommittedSplit lastSplit;

        Group(GroupId id, TableId table, KeyRange range) {
            this.id = id;
            this.table = table;
            this.range = range;
        }
    }

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("stand-ins").daemon().factory());
    private final Map<NodeId, Node> nodes = new HashMap<>();
    private final Map<GroupId, Group> groups = new HashMap<>();
    private final Map<Member, Member> sharedMembers = new HashMap<>();
    private final Map<GroupId, CompletableFuture<GroupId>> wantedSplits = new HashMap<>();
    private final Set<Node> withUpdates = new LinkedHashSet<>();
    private final ScaleNetwork network;
    private final ScaleArchive archive;
    private final Consumer<Throwable> onFailure;

    StubNodes(ScaleNetwork network, ScaleArchive archive, Consumer<Throwable> onFailure) {
        this.network = network;
        this.archive = archive;
        this.onFailure = onFailure;
    }

    void start(NodeId id, List<ClusterNode> cluster) {
        after(
                0,
                () -> {
                    Node node = new Node(id, cluster);
                    nodes.put(id, node);
                    network.connect(
                            id,
                            (envelope, _) -> {
                                if (!(envelope.message() instanceof Message.BetweenNodes)) {
                                    after(0, () -> node.receive(envelope));
                                }
                            });
                    after(REPORT_MILLIS * nodes.size() / cluster.size(), node::report);
                });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task passes its failure on.
    private void after(long millis, Runnable task) {
        thread.schedule(
                () -> {
                    try {
                        task.run();
                        withUpdates.forEach(Node::sendUpdates);
                        withUpdates.clear();
                    } catch (RuntimeException e) {
                        onFailure.accept(e);
                    }
                },
                millis,
                TimeUnit.MILLISECONDS);
    }

    /**
     * Kills a node, and returns its groups. Those that it led elect another leader after a lease.
     */
    List<GroupId> kill(NodeId id) {
        network.disconnect(id);
        archive.stop(id);
        return CompletableFuture.supplyAsync(
                        () -> {
                            Node dead = Objects.requireNonNull(nodes.remove(id));
                            after(
                                    LEASE_MILLIS,
                                    () -> dead.led.keySet().forEach(group -> elect(group(group))));
                            return List.copyOf(dead.held);
                        },
                        thread)
                .join();
    }

    /** Returns how many of the groups have fewer than three running members of a kind. */
    long countUnderReplicated(List<GroupId> among, Predicate<Member> kind) {
        return CompletableFuture.supplyAsync(
                        () ->
                                among.stream()
                                        .filter(id ->
                                                group(id).members.stream()
                                                                .filter(kind)
                                                                .filter(member ->
                                                                        nodes.containsKey(
                                                                                member.node()))
                                                                .count()
                                                        < Placement.REPLICAS)
                                        .count(),
                        thread)
                .join();
    }

    /**
     * Has the leader report that its partition is too large. The result is the child of the split.
     */
    CompletableFuture<GroupId> triggerSplit(GroupId id) {
        CompletableFuture<GroupId> child = new CompletableFuture<>();
        after(
                0,
                () -> {
                    wantedSplits.put(id, child);
                    reportOversized(group(id));
                });
        return child;
    }

    private void reportOversized(Group group) {
        if (group.leader != null && wantedSplits.containsKey(group.id)) {
            long from = group.range.from().hash();
            PlacementKey to = group.range.to();
            PlacementKey middle =
                    PlacementKey.atHash(from + (((to == null ? -1 : to.hash()) - from) >>> 1));
            group.leader.sender.sendToAdmins(
                    new SplitMessage.FindingsReported(
                            List.of(
                                    new SplitFinding(
                                            group.id,
                                            0,
                                            0,
                                            SplitVerdict.SPLIT_FOR_SIZE,
                                            Optional.of(middle)))));
            after(REPORT_MILLIS, () -> reportOversized(group));
        }
    }

    private Group group(GroupId id) {
        return Objects.requireNonNull(groups.get(id));
    }

    private Stream<Node> running(List<Member> members) {
        return members.stream().map(member -> nodes.get(member.node())).filter(Objects::nonNull);
    }

    private void configure(Group group, List<Member> members) {
        running(group.members)
                .forEach(node -> {
                    node.held.remove(group.id);
                    node.sender.routes().removeReplica(group.id);
                });
        group.members =
                members.stream()
                        .map(member -> sharedMembers.computeIfAbsent(member, same -> same))
                        .toList();
        group.isChanging = false;
        running(members)
                .forEach(node -> {
                    node.held.add(group.id);
                    node.sender.routes().addReplica(group.id);
                });
        groups.put(group.id, group);
        elect(group);
    }

    /** The first storage replica that runs leads, as the preferred leader does. */
    private void elect(Group group) {
        Node next =
                running(
                                group.members.stream()
                                        .filter(member -> member.role() == Member.Role.STORAGE)
                                        .toList())
                        .findFirst()
                        .orElseThrow();
        if (!next.equals(group.leader)) {
            if (group.leader != null) {
                group.leader.led.remove(group.id);
                group.leader.sender.routes().removeLed(group.id);
            }
            group.leader = next;
            group.ballotRound++;
        }
        next.led.put(group.id, new ScaleArchive.LedGroup(group.id, group.table, group.range));
        next.sender
                .routes()
                .addLed(new GroupRoute(group.id, next.id, group.members, group.ballotRound));
        withUpdates.add(next);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private final class Node implements ReportSender.Source {
        final NodeId id;
        final ReportSender sender;
        final Set<GroupId> held = new HashSet<>();
        final Map<GroupId, ScaleArchive.LedGroup> led = new ConcurrentHashMap<>();
        private final Uploader uploader;
        private final PartWorker worker = archive.addWorker();
        private List<WorkPart> parts = List.of();

        /** The node lacks the MemDS role, so this only acknowledges auto-admin's heartbeats. */
        private final MemDs memDs;

        private Optional<NodeId> adminLeader = Optional.empty();

        Node(NodeId id, List<ClusterNode> cluster) {
            this.id = id;
            sender =
                    new ReportSender(
                            id,
                            cluster.stream().map(ClusterNode::node).toList(),
                            (to, report) ->
                                    network.send(new Envelope(Address.storage(id), to, report)));
            sender.setNodes(cluster);
            uploader = archive.add(id, () -> List.copyOf(led.values()));
            memDs = new MemDs(Address.memDs(id), network::send, () -> {});
        }

        void report() {
            sender.sendPage(this);
            after(REPORT_MILLIS, this::report);
        }

        void sendUpdates() {
            while (sender.hasUpdates()) {
                sender.sendUpdates(this);
            }
        }

        @Override
        public Optional<CommittedSplit> lastSplit(GroupId group) {
            return Optional.ofNullable(group(group).lastSplit);
        }

        @Override
        public SequencedMap<NodeId, Long> missingEntries(GroupId group) {
            SequencedMap<NodeId, Long> missing = new LinkedHashMap<>();
            group(group).members.forEach(member -> missing.put(member.node(), 0L));
            return missing;
        }

        @Override
        public Optional<GroupContents> contents(GroupId group) {
            return Optional.of(
                    new GroupContents(
                            group,
                            group(group).ballotRound,
                            Contents.NONE,
                            Collections.emptySortedMap()));
        }

        void receive(Envelope envelope) {
            Consumer<Message> reply =
                    answer -> network.send(new Envelope(envelope.to(), envelope.from(), answer));
            switch (envelope.message()) {
                case PushChunks _, PushTables _ -> memDs.receive(envelope, System.nanoTime());
                case PushRoutes(var routes) ->
                        routes.stream()
                                .filter(route -> route.group().equals(GroupId.SYSTEM))
                                .forEach(this::follow);
                case PushNodes(var list) -> sender.setNodes(list.nodes());
                case AskUsage(long callId) ->
                        reply.accept(new UsageReported(callId, NodeUsage.NONE));
                case OrderSpool order -> {
                    uploader.apply(order.orders());
                    reply.accept(new SpoolReported(order.callId(), uploader.report()));
                }
                case WorkerMessage.OrderParts order -> {
                    parts =
                            Stream.concat(
                                            parts.stream()
                                                    .filter(part ->
                                                            order.kept().contains(part.id())),
                                            order.given().stream())
                                    .toList();
                    worker.assign(parts);
                    reply.accept(
                            new WorkerMessage.PartsReported(
                                    order.term(), order.callId(), worker.reports()));
                }
                case Message.HostReplica(long callId, ReplicaDescriptor replica) -> {
                    if (!groups.containsKey(replica.group())) {
                        configure(
                                new Group(
                                        replica.group(),
                                        new TableId(replica.tableId()),
                                        replica.range()),
                                replica.members());
                    }
                    reply.accept(new Message.ReplicaHosted(callId, replica.group()));
                }
                case MembershipMessage.ChangeMembers change when led.containsKey(change.group()) ->
                        change(group(change.group()), change.members());
                case SplitMessage.SplitPartition split when led.containsKey(split.group()) -> {
                    if (!groups.containsKey(split.child())) {
                        split(group(split.group()), split);
                    }
                    reply.accept(
                            new SplitMessage.SplitDecided(split.group(), split.child(), 1, ""));
                }
                case Message.PartitionCall call ->
                        reply.accept(new Message.PartitionAnswer(call.callId(), serve(call)));
                case AdminCall(long callId, AdminRequest request) ->
                        reply.accept(new AdminAnswer(callId, answer(request)));
                case Message.DropReplica drop ->
                        throw new IllegalStateException("no table was deleted: " + drop);
                default -> {} // The others concern logs, tombstones, or an auto-admin that leads.
            }
        }

        private void follow(GroupRoute system) {
            adminLeader = Optional.of(system.leader());
            sender.setSystemRoute(system);
        }

        private void change(Group group, List<Member> wanted) {
            if (!group.isChanging && !group.members.equals(wanted)) {
                group.isChanging = true;
                after(CHANGE_MILLIS, () -> configure(group, wanted));
            }
        }

        private void split(Group parent, SplitMessage.SplitPartition order) {
            Group child =
                    new Group(
                            order.child(),
                            parent.table,
                            new KeyRange(order.key(), parent.range.to()));
            parent.range = new KeyRange(parent.range.from(), order.key());
            parent.lastSplit =
                    new CommittedSplit(
                            parent.id,
                            new OwnedPartition(
                                    parent.table,
                                    new PartitionDescriptor(
                                            child.id.value(),
                                            child.range,
                                            child.id.value(),
                                            parent.members.stream()
                                                    .map(Members::describe)
                                                    .toList())));
            sender.routes().reportAgain(parent.id);
            elect(parent);
            configure(
                    child,
                    parent.members.stream()
                            .sorted(
                                    Comparator.comparing(member ->
                                            !member.node().equals(order.preferredLeader())))
                            .toList());
            Optional.ofNullable(wantedSplits.remove(parent.id))
                    .ifPresent(wanted -> wanted.complete(child.id));
        }

        /** Serves only as the leader of the key's partition, so a wrong route fails the request. */
        private PartitionResponse serve(Message.PartitionCall call) {
            if (!held.contains(call.group())) {
                return new PartitionResponse.NotHere();
            }
            Group group = group(call.group());
            if (!equals(group.leader)) {
                return new PartitionResponse.NotLeader(
                        Optional.ofNullable(group.leader).map(node -> node.id));
            }
            return switch (call.request()) {
                case PartitionRequest.Get get when group.range.contains(get.key()) ->
                        new PartitionResponse.Got(Optional.empty(), 0);
                case PartitionRequest.Write write when group.range.contains(write.key()) ->
                        new PartitionResponse.Written(
                                Optional.empty(), Optional.empty(), 0, 0, 0, List.of());
                default -> new PartitionResponse.NotHere();
            };
        }

        private AdminResponse answer(AdminRequest request) {
            return switch (request) {
                case AdminRequest.CountReplicas _ ->
                        new AdminResponse.ReplicaCounts(held.size(), held.size(), 0, led.size());
                case AdminRequest.DescribeReplicas asked ->
                        new AdminResponse.Replicas(
                                asked.groups().stream()
                                        .filter(held::contains)
                                        .map(group -> describe(group(group)))
                                        .toList());
                case AdminRequest.DescribeScrubs asked ->
                        new AdminResponse.Scrubs(
                                true,
                                asked.groups().stream()
                                        .filter(held::contains)
                                        .map(group ->
                                                new ScrubReport(
                                                        group, 0, ScrubState.NONE, 0, false))
                                        .toList(),
                                FileReport.NONE);
                case AdminRequest.ToEachNode _ -> Compatibility.answerOfOlder(request);
                default -> new AdminResponse.NotLeader(adminLeader);
            };
        }

        private ReplicaReport describe(Group group) {
            Node leader = Objects.requireNonNull(group.leader);
            return new ReplicaReport(
                    group.id,
                    ReplicaReport.Content.INTACT,
                    new Ballot(group.ballotRound, leader.id),
                    equals(leader)
                            ? Optional.of(
                                    new ReplicaReport.Leading(
                                            0,
                                            0,
                                            group.members.stream()
                                                    .map(member ->
                                                            new ReplicaReport.MemberLag(member, 0))
                                                    .toList()))
                            : Optional.empty());
        }
    }
}
