package dev.stator.storagenode.shard.report;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.ContentsCounted;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.messages.MetadataMessage.GroupProgress;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.ProgressReported;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushSplits;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a shard's reports. A periodic report has a bounded number of receivers, so all of them
 * together grow with the nodes and not with their square.
 *
 * <pre>
 * a changed route      every MemDS; the auto-admins of the system group's members, and of the group's
 * a page, every second the auto-admins of the system group's members; a few MemDS nodes in turn
 * the system's route   every auto-admin, each second; each passes it on to the shards of its node
 * all routes           one node that has started, is back, or has joined the system group
 * </pre>
 *
 * Only the shard's thread uses this class.
 */
public final class ReportSender {
    /** How many MemDS nodes get a page. The others copy missed leaders from these. */
    static final int MEMDS_NODES_MAX = 8;

    /** The number of storage nodes on which the system group begins. */
    private static final int INITIAL_NODES = 3;

    /** A node gets all routes in at most this many parts, one a second. */
    private static final int PARTS_MAX = 10;

    /** What a shard knows of the groups that it leads, besides their routes. */
    public interface Source {
        Optional<CommittedSplit> lastSplit(GroupId group);

        SequencedMap<NodeId, Long> missingEntries(GroupId group);

        Optional<GroupContents> contents(GroupId group);
    }

    private final NodeId self;
    private final BiConsumer<Address, Message> send;
    private final RouteReporter routes = new RouteReporter();

    /** The nodes that are being sent all routes, and the last group that each has got. */
    private final NavigableMap<NodeId, GroupId> catchingUp = new TreeMap<>();

    private List<NodeId> nodes;
    private List<NodeId> memDsNodes;
    private List<NodeId> storageNodes;

    /** The nodes whose auto-admins lead, or may lead next. */
    private List<NodeId> admins;

    private @Nullable GroupRoute system;
    private boolean hasNewCatchUp;
    private long memDsTurn;
    private long adminTurn;

    public ReportSender(NodeId self, List<NodeId> initialNodes, BiConsumer<Address, Message> send) {
        this.self = self;
        this.send = send;
        this.nodes = initialNodes;
        this.memDsNodes = initialNodes;
        this.storageNodes = initialNodes;
        this.admins = initialNodes.stream().limit(INITIAL_NODES).toList();
        this.memDsTurn = self.hashCode();
        this.adminTurn = self.hashCode();
    }

    /** Returns the record of which groups the shard leads and which replicas it has. */
    public RouteReporter routes() {
        return routes;
    }

    /** Takes the cluster's new list of nodes. */
    public void setNodes(List<ClusterNode> present) {
        nodes = ids(present);
        memDsNodes = ids(NodeList.with(NodeRole.MEMDS, present));
        storageNodes = ids(NodeList.with(NodeRole.STORAGE, present));
        catchingUp.keySet().retainAll(nodes);
        routes.setNodeCount(storageNodes.size());
        chooseAdmins();
    }

    private static List<NodeId> ids(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::node).toList();
    }

    /** Takes the route of the system group from this node's auto-admin. */
    public void setSystemRoute(GroupRoute route) {
        if (!route.equals(system)) {
            system = route;
            chooseAdmins();
        }
    }

    /**
     * Chooses the nodes whose auto-admins may lead. A node with only the role log never leads, but
     * one that is not listed yet may.
     */
    private void chooseAdmins() {
        List<NodeId> before = admins;
        admins =
                system == null
                        ? storageNodes.stream().limit(INITIAL_NODES).toList()
                        : nodesOf(system)
                                .filter(node ->
                                        storageNodes.contains(node) || !nodes.contains(node))
                                .toList();
        admins.stream().filter(node -> !before.contains(node)).forEach(this::catchUp);
    }

    private static Stream<NodeId> nodesOf(GroupRoute route) {
        return Stream.concat(route.members().stream().map(Member::node), Stream.of(route.leader()))
                .distinct();
    }

    /** Begins to send a node all routes that concern it, since it may know none. */
    public void catchUp(NodeId node) {
        catchingUp.put(node, RouteReporter.START);
        hasNewCatchUp = true;
    }

    public boolean hasUpdates() {
        return hasNewCatchUp || routes.hasUpdates();
    }

    /** Sends routes that have changed, and the first part to each node that is to catch up. */
    public void sendUpdates(Source source) {
        routes.takeUpdates()
                .ifPresent(updates -> {
                    sendToMemDs(memDsNodes, updates, source);
                    sendToAdmins(updates);
                    sendToMembers(updates);
                });
        if (hasNewCatchUp) {
            hasNewCatchUp = false;
            new TreeMap<>(catchingUp)
                    .forEach((node, after) -> {
                        if (after.equals(RouteReporter.START)) {
                            sendPart(node, after, source);
                        }
                    });
        }
    }

    /**
     * Sends each changed route to its group's members. The one that leads next needs it to log and
     * count what has changed.
     */
    private void sendToMembers(PushRoutes updates) {
        Map<NodeId, List<GroupRoute>> byNode = new TreeMap<>();
        for (GroupRoute route : updates.routes()) {
            (route.group().equals(GroupId.SYSTEM) ? nodes.stream() : nodesOf(route))
                    .filter(node -> !admins.contains(node))
                    .forEach(node ->
                            byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(route));
        }
        byNode.forEach((node, own) -> send.accept(Address.admin(node), new PushRoutes(own)));
    }

    private void sendPart(NodeId node, GroupId after, Source source) {
        int size = Math.max(RouteReporter.UPDATE_GROUPS, routes.ledCount() / PARTS_MAX + 1);
        List<GroupRoute> part = routes.routesAfter(after, size);
        if (part.size() < size) {
            catchingUp.remove(node);
        } else {
            catchingUp.put(node, part.getLast().group());
        }
        if (!part.isEmpty() && memDsNodes.contains(node)) {
            sendToMemDs(List.of(node), new PushRoutes(part), source);
        }
        boolean isAdmin = admins.contains(node);
        List<GroupRoute> reported =
                part.stream()
                        .filter(route ->
                                isAdmin
                                        || route.group().equals(GroupId.SYSTEM)
                                        || route.hasMember(node))
                        .toList();
        if (!reported.isEmpty()) {
            send.accept(Address.admin(node), new PushRoutes(reported));
            if (isAdmin) {
                send.accept(Address.admin(node), counted(reported, source));
            }
        }
    }

    private static ContentsCounted counted(List<GroupRoute> reported, Source source) {
        return new ContentsCounted(
                reported.stream()
                        .flatMap(route -> source.contents(route.group()).stream())
                        .toList());
    }

    /** Sends the reports of this second. */
    public void sendPage(Source source) {
        if (routes.beginsPass()) {
            memDsTurn += MEMDS_NODES_MAX;
        }
        PushRoutes page = routes.nextRoutes();
        sendToMemDs(roundRobin(memDsNodes, memDsTurn, MEMDS_NODES_MAX), page, source);
        sendToAdmins(page);
        sendToAdmins(
                new ProgressReported(
                        page.routes().stream()
                                .map(route ->
                                        new GroupProgress(
                                                route.group(),
                                                route.ballotRound(),
                                                source.missingEntries(route.group())))
                                .toList()));
        sendToAdmins(counted(page.routes(), source));
        sendReplicas();
        routes.find(GroupId.SYSTEM)
                .ifPresent(route -> sendTo(nodes, new PushRoutes(List.of(route))));
        new TreeMap<>(catchingUp).forEach((node, after) -> sendPart(node, after, source));
    }

    /**
     * Reports a page of the shard's replicas. This node's auto-admin answers with the system
     * group's route. A removed node no longer gets that route, so it also reports to the other
     * nodes in turn, until it reaches the leader and learns of its removal.
     */
    private void sendReplicas() {
        Set<NodeId> receivers = new LinkedHashSet<>(admins);
        receivers.add(self);
        receivers.addAll(roundRobin(storageNodes, adminTurn++, 1));
        sendTo(receivers, routes.nextReplicas());
    }

    private static List<NodeId> roundRobin(List<NodeId> all, long turn, int count) {
        return all.size() <= count
                ? all
                : IntStream.range(0, count)
                        .mapToObj(i -> all.get(Math.floorMod(turn + i, all.size())))
                        .toList();
    }

    /** Sends splits before routes, because MemDS takes a route only for a group that it knows. */
    private void sendToMemDs(List<NodeId> receivers, PushRoutes reported, Source source) {
        PushSplits splits =
                new PushSplits(
                        reported.routes().stream()
                                .flatMap(route -> source.lastSplit(route.group()).stream())
                                .toList());
        for (NodeId node : receivers) {
            if (!splits.splits().isEmpty()) {
                send.accept(Address.memDs(node), splits);
            }
            send.accept(Address.memDs(node), reported);
        }
    }

    /** Sends a report to the auto-admins that lead, or may lead next. */
    public void sendToAdmins(Message report) {
        sendTo(admins, report);
    }

    private void sendTo(Collection<NodeId> receivers, Message report) {
        receivers.forEach(node -> send.accept(Address.admin(node), report));
    }
}
