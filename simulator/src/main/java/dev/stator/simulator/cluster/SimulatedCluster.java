package dev.stator.simulator.cluster;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.entry.HandshakeNetwork;
import dev.stator.simulator.entry.MembershipChecker;
import dev.stator.simulator.entry.NodeLauncher;
import dev.stator.simulator.entry.StartContext;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All machines of one cluster, and the network between them.
 *
 * <p>A machine is either a node of the cluster, or outside it: not yet joined, refused or removed.
 * It keeps its name, but may get a new identity with a new disk. Every identity that it has had
 * still resolves to it, since messages can outlive an identity.
 */
public final class SimulatedCluster {
    /**
     * The share of messages to a recently ended process whose sender learns that they were not
     * delivered. Once the connections are gone, the sender always learns it.
     */
    private static final double REFUSAL_NOTICED_RATE = 0.5;

    private static final long CONNECTION_GONE_NANOS = 2_000_000_000L;

    /** A connection on which nothing arrives is closed after this time. */
    private static final long CONNECTION_TIMEOUT_NANOS = 5_000_000_000L;

    private static final int SYSTEM_MEMBERS = 3;

    /** Further machines share these zones. */
    private static final int ZONES = 4;

    private static final int ZONES_OF_LARGE = 3;
    private static final int MEMDS_OF_LARGE = 6;

    private static final long SYSTEM_TABLE = 0;
    private static final int FIRST_NAME = 0xA;
    private static final int LETTERS = 26;

    /**
     * The parameters of a cluster.
     *
     * @param initialNodes the number of initial nodes; one in each zone if they are few
     * @param joiningNodes the number of machines that may join
     * @param specialized whether these nodes only store, and further nodes have the other roles
     * @param shards of each node
     * @param usual the conditions without faults
     */
    public record Setup(
            int initialNodes,
            int joiningNodes,
            boolean specialized,
            int shards,
            Timing timing,
            UsualConditions usual,
            PlantedBug bug) {
        /**
         * Returns whether there are more initial nodes than zones. Such a cluster has three zones
         * of equal machines, none full or busy. Two in each zone are MemDS nodes.
         */
        public boolean isLarge() {
            return initialNodes > ZONES;
        }
    }

    /**
     * The additional initial nodes if each node has one role. With three storage zones, the log
     * node is alone in a fourth, and hosts log replicas for any node that is down.
     */
    private static final List<NodeRole> SPECIALISTS =
            List.of(NodeRole.LOG, NodeRole.MEMDS, NodeRole.ROUTER, NodeRole.MEMDS, NodeRole.ROUTER);

    private Optional<CanaryProcess.Prober> prober = Optional.empty();
    private final List<ConsumerProcess.Wiring> consumers = new ArrayList<>();
    private final Simulation simulation;
    private final Setup setup;
    private Optional<SimulatedScrub> scrub = Optional.empty();
    private Optional<SimulatedArchive> archive = Optional.empty();
    private @Nullable CostModel costModel;
    private final SplittableRandom random;
    private final SimulatedNetwork network;
    private final ClusterObserver observer;
    private final TableChangeCounter tableChanges = new TableChangeCounter();
    private final ReplicaSelector.Leaders leaders = new ReplicaSelector.Leaders();
    private final NodeVersions versions = new NodeVersions(this);
    private final MessageMonitor monitor;
    private final StartContext startContext;
    private NodeList initialNodes;
    private RegionSetting region = RegionSetting.ALONE;
    private Throttling throttling = Throttling.OFF;
    private int leadersLevel = FeatureLevel.HIGHEST;
    private int partitionsMax;
    private boolean filesFail = true;
    private boolean hasLowUsage;
    private boolean comparesSpeeds;

    private Consumer<SimulatedNode> onSplit = _ -> {};
    private Consumer<SimulatedNode> onEntry = _ -> {};
    private final SequencedMap<NodeId, SimulatedNode> nodes = new TreeMap<>();

    /** Machines that do not belong to the cluster at present. */
    private final SequencedMap<NodeId, SimulatedNode> nonMembers = new TreeMap<>();

    /** All machines, by every identity that they have had. Never iterated. */
    private final Map<NodeId, SimulatedNode> machines = new HashMap<>();

    /** All machines by name. The map is never iterated. */
    private final Map<String, SimulatedNode> named = new HashMap<>();

    /** For each node, those that could not notice the end of its last process. Never iterated. */
    private final Map<NodeId, List<NodeId>> unaware = new HashMap<>();

    private List<SimulatedNode> listed;

    public SimulatedCluster(Simulation simulation, Setup setup, ClusterObserver observer) {
        this(simulation, setup, observer, List.of());
    }

    /**
     * @param identities of the machines; empty for new ones
     */
    private SimulatedCluster(
            Simulation simulation, Setup setup, ClusterObserver observer, List<NodeId> identities) {
        this.simulation = simulation;
        this.setup = setup;
        this.observer = observer;
        this.random = simulation.split();
        this.monitor = new MessageMonitor(simulation);
        this.network = new SimulatedNetwork(simulation, setup, new Delivery());
        this.startContext =
                new StartContext(
                        simulation,
                        new HandshakeNetwork(simulation, new Links()),
                        new MembershipChecker(this::groupsOf),
                        setup.shards(),
                        setup.bug());
        List<ClusterNode> descriptors = new ArrayList<>();
        List<NodeRoles> roles = roles(setup);
        int zones = setup.isLarge() ? ZONES_OF_LARGE : ZONES;
        for (int i = 0; i < roles.size(); i++) {
            NodeId id =
                    identities.isEmpty()
                            ? NodeLauncher.renew(
                                    new NodeId(
                                            (long) (FIRST_NAME + i) << NodeLauncher.NAME_SHIFT, 0),
                                    random)
                            : identities.get(i);
            descriptors.add(
                    new ClusterNode(id, letter(i % zones), letter(i), "", false, roles.get(i)));
        }
        int first = descriptors.size() - setup.joiningNodes();
        this.initialNodes = new NodeList(0, descriptors.subList(0, first));
        for (int i = 0; i < descriptors.size(); i++) {
            ClusterNode descriptor = descriptors.get(i);
            SimulatedNode machine = new SimulatedNode(this, descriptor);
            machines.put(descriptor.node(), machine);
            named.put(descriptor.name(), machine);
            (i < first ? nodes : nonMembers).put(descriptor.node(), machine);
        }
        this.listed = List.copyOf(nodes.sequencedValues());
    }

    /** Returns new machines of the same kind, on a network of their own. */
    public SimulatedCluster another() {
        return new SimulatedCluster(simulation, setup, observer);
    }

    /**
     * Returns machines on a network of their own, with copies of the initial nodes' directories.
     */
    public SimulatedCluster copy() {
        return copy(observer);
    }

    public SimulatedCluster copy(ClusterObserver ofCopy) {
        SimulatedCluster copy = new SimulatedCluster(simulation, setup, ofCopy, nodeIds());
        listed.forEach(node -> copy.node(node.id()).takeDirectoryOf(node));
        return copy;
    }

    /** Returns the roles of all machines, with the joining nodes last. */
    private static List<NodeRoles> roles(Setup setup) {
        NodeRoles usual = setup.specialized() ? NodeRoles.of(NodeRole.STORAGE) : NodeRoles.ALL;
        List<NodeRoles> roles = new ArrayList<>(Collections.nCopies(setup.initialNodes(), usual));
        for (int i = MEMDS_OF_LARGE; setup.isLarge() && i < setup.initialNodes(); i++) {
            roles.set(i, NodeRoles.of(NodeRole.ROUTER, NodeRole.STORAGE, NodeRole.LOG));
        }
        if (setup.specialized()) {
            SPECIALISTS.forEach(role -> roles.add(NodeRoles.of(role)));
        }
        roles.addAll(Collections.nCopies(setup.joiningNodes(), usual));
        return roles;
    }

    /** Returns the names a to z, and then a1 to z1. */
    private static String letter(int i) {
        return (char) ('a' + i % LETTERS) + (i < LETTERS ? "" : Integer.toString(i / LETTERS));
    }

    public Simulation simulation() {
        return simulation;
    }

    /** Makes the cluster one of several regions. No node may have started yet. */
    public void setRegion(RegionSetting given) {
        region = given;
    }

    RegionSetting region() {
        return region;
    }

    /** Gives the nodes a scrub. None may have started yet. */
    public void addScrub(SimulatedScrub added) {
        scrub = Optional.of(added);
    }

    Optional<SimulatedScrub> scrub() {
        return scrub;
    }

    /** Gives the nodes an archive, from their next start on. */
    public void addArchive(SimulatedArchive added) {
        archive = Optional.of(added);
    }

    public Optional<SimulatedArchive> archive() {
        return archive;
    }

    /** From now on the calls of clients take time. It may be called once. */
    public void addCostModel(CostModel added) {
        costModel = added;
    }

    @Nullable CostModel costModelOf(SimulatedNode node) {
        return costModel != null && costModel.covers(node.id()) ? costModel : null;
    }

    /** Gives the cluster canaries. Call it before the nodes start. */
    public void addCanaries(CanaryProcess.Prober added) {
        prober = Optional.of(added);
    }

    Optional<CanaryProcess.Prober> prober() {
        return prober;
    }

    /** Lets the nodes find slow and cold ones among them. Call it before they start. */
    public void compareSpeeds() {
        comparesSpeeds = true;
    }

    boolean comparesSpeeds() {
        return comparesSpeeds;
    }

    /** Gives the routers that start from now on one more stream consumer. */
    public void addConsumer(ConsumerProcess.Wiring added) {
        consumers.add(added);
    }

    List<ConsumerProcess.Wiring> consumers() {
        return consumers;
    }

    public Setup setup() {
        return setup;
    }

    public SimulatedNetwork network() {
        return network;
    }

    /**
     * Returns the shared counter if all routers see at once what any MemDS node learns, as in the
     * embedded cluster.
     */
    Optional<TableChangeCounter> sharedTableChanges() {
        return setup.usual().sharesTableChanges() ? Optional.of(tableChanges) : Optional.empty();
    }

    public NodeVersions versions() {
        return versions;
    }

    ReplicaSelector.Leaders leaders() {
        return leaders;
    }

    ClusterObserver observer() {
        return observer;
    }

    public List<SimulatedNode> nodes() {
        return listed;
    }

    /** Machines that do not belong to the cluster at present. */
    public List<SimulatedNode> nonMembers() {
        return List.copyOf(nonMembers.sequencedValues());
    }

    /** Starts a machine with {@code --join}. It counts as a node unless the cluster refuses it. */
    public void join(SimulatedNode node) {
        if (nonMembers.remove(node.id()) != null) {
            nodes.put(node.id(), node);
            listed = List.copyOf(nodes.sequencedValues());
            simulation.note(node.name() + " is started to join the cluster");
            versions.install(node);
            configureToJoin(node);
            node.start();
        }
    }

    void configureToJoin(SimulatedNode node) {
        node.launcher()
                .join(
                        listed.stream().map(SimulatedNode::descriptor).toList(),
                        versions.isInForce(FeatureLevel.NODES_JOIN));
    }

    StartContext startContext() {
        return startContext;
    }

    /** Sets the listener for each start that has to join, or to replace a disk. */
    public void onEntry(Consumer<SimulatedNode> listener) {
        onEntry = listener;
    }

    void enters(SimulatedNode node) {
        onEntry.accept(node);
    }

    void register(NodeId identity, SimulatedNode machine) {
        machines.put(identity, machine);
    }

    /** A node has entered the cluster, under its machine's former identity or a new one. */
    void entered(SimulatedNode node, NodeId former, InitialCluster initialCluster) {
        initialNodes = new NodeList(0, initialCluster.nodes());
        nodes.remove(former);
        nodes.put(node.id(), node);
    }

    private SortedSet<GroupId> groupsOf(NodeId member, Predicate<ReplicaStatus> isAsked) {
        SortedSet<GroupId> groups = new TreeSet<>();
        listed.stream()
                .flatMap(node -> node.replicas().stream())
                .filter(isAsked)
                .filter(replica ->
                        replica.configuration().all().stream()
                                .anyMatch(each -> each.node().equals(member)))
                .forEach(replica -> groups.add(replica.group()));
        return groups;
    }

    private final class Links implements HandshakeNetwork.Links {
        @Override
        public boolean reaches(String from, String to) {
            return network.reaches(idOf(from), idOf(to));
        }

        @Override
        public void carry(String from, String to, Runnable arrival) {
            network.carry(idOf(from), idOf(to), arrival);
        }

        private NodeId idOf(String name) {
            return Objects.requireNonNull(named.get(name), name).id();
        }
    }

    /** Removes a node that has learned that it is not in the cluster. */
    void leave(SimulatedNode node) {
        if (nodes.remove(node.id()) != null) {
            nonMembers.put(node.id(), node);
            listed = List.copyOf(nodes.sequencedValues());
            simulation.note(node.name() + " is no node of the cluster any more");
            node.crash(SimulatedNode.Crash.PROCESS);
        }
    }

    boolean has(SimulatedNode node) {
        return nodes.containsKey(node.id());
    }

    public SimulatedNode node(NodeId id) {
        SimulatedNode node = machines.get(id);
        if (node == null) {
            throw new IllegalArgumentException("no such node: " + id);
        }
        return node;
    }

    /**
     * From now on leaders choose their time as at this feature level, unless a lower is in force.
     */
    public void setLeadersLevel(int level) {
        leadersLevel = level;
    }

    int leadersLevel() {
        return leadersLevel;
    }

    /** From now on a table and its indexes are split until they have so many partitions. */
    public void splitUpTo(int partitions) {
        partitionsMax = partitions;
    }

    /** From now on every file of a snapshot can be written. */
    public void stopFileFaults() {
        filesFail = false;
    }

    boolean filesFail() {
        return filesFail;
    }

    /** From now on no machine is full or busy. */
    public void setLowUsage() {
        hasLowUsage = true;
    }

    boolean hasLowUsage() {
        return hasLowUsage || setup.isLarge();
    }

    /** Sets the listener for each node that writes the entry of a split into its log. */
    public void onSplit(Consumer<SimulatedNode> listener) {
        onSplit = listener;
    }

    void writesSplit(SimulatedNode node) {
        onSplit.accept(node);
    }

    int partitionsMax() {
        return partitionsMax;
    }

    /** The nodes that the cluster began with. */
    NodeList initialNodes() {
        return initialNodes;
    }

    public List<NodeId> nodeIds() {
        return List.copyOf(nodes.sequencedKeySet());
    }

    /**
     * Returns the group with its serving leader's members, or unchanged if it has no such leader.
     */
    public ReplicaDescriptor withCurrentMembers(ReplicaDescriptor group) {
        for (SimulatedNode node : nodes.sequencedValues()) {
            Optional<ReplicaStatus> replica = node.replica(group.group());
            if (replica.isPresent() && replica.get().serves()) {
                return group.withMembers(replica.get().configuration().members());
            }
        }
        return group;
    }

    /**
     * Whether a group keeps its log replica for good: every node that could get the items in its
     * place is lost or drained.
     */
    public boolean keepsLogReplica(ReplicaDescriptor group) {
        List<String> zones =
                group.members().stream()
                        .filter(member -> member.role() == Member.Role.STORAGE)
                        .map(member -> node(member.node()).descriptor().zone())
                        .toList();
        return group.members().stream().anyMatch(member -> member.role() == Member.Role.LOG)
                && nodes.sequencedValues().stream()
                        .filter(node -> node.descriptor().has(NodeRole.STORAGE) && !node.lost())
                        .filter(node ->
                                node.knownNodes()
                                        .find(node.id())
                                        .filter(ClusterNode::isDraining)
                                        .isEmpty())
                        .allMatch(node -> zones.contains(node.descriptor().zone()));
    }

    /** Returns the system group with its initial members, the first three storage nodes. */
    public ReplicaDescriptor systemReplica() {
        List<Member> members = new ArrayList<>();
        for (ClusterNode node : NodeList.with(NodeRole.STORAGE, initialNodes.nodes())) {
            if (members.size() < SYSTEM_MEMBERS) {
                members.add(new Member(node.node(), Member.Role.STORAGE));
            }
        }
        return new ReplicaDescriptor(GroupId.SYSTEM, SYSTEM_TABLE, KeyRange.ALL, members);
    }

    /** Returns the table if all MemDS nodes know it, except those that are permanently lost. */
    public Optional<TableDescriptor> findTable(String name) {
        Optional<TableDescriptor> found = Optional.empty();
        for (SimulatedNode node : nodes.sequencedValues()) {
            if (node.lost() || !node.descriptor().has(NodeRole.MEMDS)) {
                continue;
            }
            found = node.findTable(name);
            if (found.isEmpty()) {
                return found;
            }
        }
        return found;
    }

    /** The groups of a table, with their members. */
    public static List<ReplicaDescriptor> groupsOf(TableDescriptor table) {
        List<ReplicaDescriptor> groups = new ArrayList<>();
        addGroups(table.id(), table.partitions(), table.schema().local(), groups);
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            addGroups(
                    index.placement().id(),
                    index.placement().partitions(),
                    Optional.empty(),
                    groups);
        }
        return groups;
    }

    private static void addGroups(
            TableId id,
            List<PartitionDescriptor> partitions,
            Optional<TableSchema> localSchema,
            List<ReplicaDescriptor> groups) {
        for (PartitionDescriptor partition : partitions) {
            groups.add(
                    new ReplicaDescriptor(
                            new GroupId(partition.groupId()),
                            id.value(),
                            partition.range(),
                            Members.of(partition),
                            localSchema));
        }
    }

    private final class Delivery implements SimulatedNetwork.Receiver {
        @Override
        public boolean accepts(Envelope envelope) {
            observer.sent(envelope);
            if (!versions.isHeldBack(envelope)) {
                return true;
            }
            simulation.happened(RareEvent.MESSAGE_KEPT_FROM_OLDER);
            if (envelope.from().role() == Address.Role.ROUTER) {
                simulation.after(0, () -> answerForOlderNode(envelope));
            }
            return false;
        }

        @Override
        public @Nullable Envelope route(Envelope envelope) {
            Envelope routed = node(envelope.from().node()).route(envelope);
            if (routed != null) {
                observer.routed(envelope, routed.to().node());
            }
            return routed;
        }

        @Override
        public void deliver(Envelope envelope, IncarnationHistory sender) {
            SimulatedCluster.this.deliver(envelope, sender);
        }

        @Override
        public @Nullable IncarnationHistory incarnationOf(NodeId node) {
            return SimulatedCluster.this.node(node).incarnations();
        }

        @Override
        public void connectionLost(NodeId sender, NodeId receiver) {
            SimulatedNode losing = node(sender);
            Address router = new Address(sender, Address.Role.ROUTER, 0);
            network.notice(router, receiver, () -> losing.disconnected(receiver));
        }
    }

    /** A router is answered as the older node would if it knew the request. */
    private void answerForOlderNode(Envelope envelope) {
        SimulatedNode calling = node(envelope.from().node());
        if (envelope.message() instanceof AdminMessage.AdminCall(long callId, var request)) {
            var answer = new AdminMessage.AdminAnswer(callId, Compatibility.answerOfOlder(request));
            calling.answerRouter(new Envelope(envelope.to(), envelope.from(), answer));
        } else {
            calling.undelivered(envelope);
        }
    }

    private void deliver(Envelope envelope, IncarnationHistory sender) {
        simulation.trace().mix(simulation.nowNanos());
        simulation.trace().mix(envelope.message().getClass().getName().hashCode());
        versions.arrives(envelope);
        boolean delivered = node(envelope.to().node()).deliver(envelope, sender);
        if (delivered) {
            monitor.delivered(node(envelope.from().node()), envelope.message());
        }
        if (!delivered
                && RelayProcess.needsLossNotification(envelope)
                && (node(envelope.to().node()).isDownFor(CONNECTION_GONE_NANOS)
                        || random.nextDouble() < REFUSAL_NOTICED_RATE)) {
            SimulatedNode calling = node(envelope.from().node());
            network.notice(
                    envelope.from(), envelope.to().node(), () -> calling.undelivered(envelope));
        }
    }

    /** The machine's process has ended: the others notice it, where the network lets them. */
    void connectionsLost(NodeId ended) {
        unaware.put(
                ended, nodeIds().stream().filter(other -> !network.reaches(ended, other)).toList());
        for (SimulatedNode other : nodes.sequencedValues()) {
            if (!other.id().equals(ended)) {
                Address router = new Address(other.id(), Address.Role.ROUTER, 0);
                network.notice(router, ended, () -> other.disconnected(ended));
            }
        }
    }

    /** Returns whether a node still has an open connection from a process that has ended. */
    boolean isUnresponsive(NodeId ended, NodeId to) {
        return !node(ended).isUp()
                && !node(ended).isDownFor(CONNECTION_TIMEOUT_NANOS)
                && unaware.getOrDefault(ended, List.of()).contains(to);
    }

    /** Sets the throttling of every node that has not received a setting from auto-admin. */
    public void throttle(Throttling configured) {
        throttling = configured;
    }

    Throttling configuredThrottling() {
        return throttling;
    }
}
