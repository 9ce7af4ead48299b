package dev.stator.simulator.cluster;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The network between the machines. It delays, loses, duplicates, reorders and corrupts messages.
 * It can be cut between any two machines, in one direction or both.
 *
 * <p>Calls of routers and of auto-admin, and pushes of tables to MemDS, are never duplicated. The
 * real transport sends them at most once, and the code relies on that: a duplicate write would be
 * executed twice, and a restarted MemDS node would take an old push for a new one.
 *
 * <p>A message that is to be corrupted is encoded as on the wire. The receiver finds the wrong
 * checksum and closes the connection, since it cannot trust later frame boundaries. The
 * connection's messages in flight are lost with it.
 */
public final class SimulatedNetwork {
    /** The latency between roles on one machine. */
    private static final Latency LOCAL = Latency.micros(1, 50);

    /** The nodes' transports, which send and receive the messages. */
    interface Receiver {
        /**
         * Called for each message that is sent. Returns false if the sender's transport holds it
         * back.
         */
        boolean accepts(Envelope envelope);

        /** Returns what the sender's transport sends for a message; null if it refuses it. */
        @Nullable Envelope route(Envelope envelope);

        /**
         * @param sender the incarnation of the node that has sent it
         */
        void deliver(Envelope envelope, IncarnationHistory sender);

        /** Returns a node's latest incarnation; null before its first start. */
        @Nullable IncarnationHistory incarnationOf(NodeId node);

        /** The connection over which this node sent to the other has ended. */
        void connectionLost(NodeId sender, NodeId receiver);
    }

    /** One direction between two machines. Sets and maps of them are never iterated. */
    private record Link(NodeId from, NodeId to) {}

    /** What is known of the traffic over one link. */
    private static final class Traffic {
        private long lastSent;
        private long lastArrived;
        private long connection;
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final PlantedBug bug;
    private final UsualConditions usual;
    private final Receiver receiver;
    private final Set<Cut> cuts = new LinkedHashSet<>();
    private final Set<MessageFilter> filters = new LinkedHashSet<>();
    private final Map<Link, Traffic> traffic = new HashMap<>();
    private final Map<Link, List<Runnable>> stalls = new HashMap<>();
    private final Map<Link, Long> delaysNanos = new HashMap<>();
    private final long leaseNanos;
    private NetworkConditions conditions;
    private long sent;
    private long lost;
    private long duplicated;

    SimulatedNetwork(Simulation simulation, SimulatedCluster.Setup setup, Receiver receiver) {
        this.simulation = simulation;
        this.random = simulation.split();
        this.usual = setup.usual();
        this.conditions = usual.network();
        this.bug = setup.bug();
        this.leaseNanos = setup.timing().leaseNanos();
        this.receiver = receiver;
    }

    Latency latency() {
        return conditions.latency();
    }

    public void setConditions(NetworkConditions changed) {
        conditions = changed;
    }

    /** Links that carry nothing until they are repaired; several cuts may hold at a time. */
    public final class Cut {
        private final Set<Link> links = new HashSet<>();

        private BiPredicate<NodeId, NodeId> rule = (_, _) -> false;

        private Cut() {}

        /** Cuts each direction that a rule names, also those of nodes that join later. */
        public Cut where(BiPredicate<NodeId, NodeId> cutsFromTo) {
            rule = cutsFromTo;
            return this;
        }

        /** Cuts one direction more. */
        public Cut link(NodeId from, NodeId to) {
            links.add(new Link(from, to));
            return this;
        }

        public void repair() {
            cuts.remove(this);
        }
    }

    /** Returns a new cut, which has no links yet. */
    public Cut cut() {
        Cut cut = new Cut();
        cuts.add(cut);
        return cut;
    }

    /** Links that lose the messages of one kind, or delay them, until they are repaired. */
    public final class MessageFilter {
        private final Set<Link> links = new HashSet<>();
        private final MessageKind kind;
        private final long lateNanos;

        private MessageFilter(MessageKind kind, long lateNanos) {
            this.kind = kind;
            this.lateNanos = lateNanos;
        }

        /** Adds one direction of a link. */
        public MessageFilter link(NodeId from, NodeId to) {
            links.add(new Link(from, to));
            return this;
        }

        public void repair() {
            filters.remove(this);
        }

        private boolean catches(Link link, Message message) {
            return links.contains(link) && kind.includes(message);
        }
    }

    /**
     * Returns a new filter, which has no links yet.
     *
     * @param lateNanos by how much messages of the kind are late; zero where they are lost
     */
    public MessageFilter filter(MessageKind kind, long lateNanos) {
        MessageFilter filter = new MessageFilter(kind, lateNanos);
        filters.add(filter);
        return filter;
    }

    /** Holds the messages between two nodes for a time, and then delivers them in order. */
    public void stall(NodeId one, NodeId other, long nanos) {
        for (Link link : List.of(new Link(one, other), new Link(other, one))) {
            List<Runnable> held = new ArrayList<>();
            stalls.put(link, held);
            simulation.after(
                    nanos,
                    () -> {
                        stalls.remove(link, held);
                        held.forEach(Runnable::run);
                    });
        }
    }

    /** All messages in one direction take so much longer from now on. */
    public void delay(NodeId from, NodeId to, long nanos) {
        delaysNanos.put(new Link(from, to), nanos);
    }

    /** Restores the usual latency and loss. Cuts stay. */
    public void resetConditions() {
        conditions = usual.network();
    }

    /** Removes all cuts, filters and delays, and restores the usual conditions. */
    public void heal() {
        cuts.clear();
        filters.clear();
        delaysNanos.clear();
        resetConditions();
    }

    public boolean reaches(NodeId from, NodeId to) {
        if (from.equals(to) || cuts.isEmpty()) {
            return true;
        }
        Link link = new Link(from, to);
        return cuts.stream().noneMatch(cut -> cut.links.contains(link) || cut.rule.test(from, to));
    }

    void send(Envelope envelope) {
        Envelope routed = receiver.accepts(envelope) ? receiver.route(envelope) : null;
        if (routed != null) {
            carry(routed);
        }
    }

    private void carry(Envelope envelope) {
        NodeId from = envelope.from().node();
        NodeId to = envelope.to().node();
        if (from.equals(to)) {
            if (losesLocally(envelope)) {
                return;
            }
            IncarnationHistory self = senderIncarnation(from);
            simulation.after(LOCAL.draw(random), () -> receiver.deliver(envelope, self));
            return;
        }
        sent++;
        if (!reaches(from, to) || random.nextDouble() < conditions.lossRate()) {
            lose();
            return;
        }
        Link link = new Link(from, to);
        long lateNanos = delaysNanos.getOrDefault(link, 0L);
        List<Runnable> held = stalls.get(link);
        if (held != null) {
            IncarnationHistory sender = senderIncarnation(from);
            held.add(() -> receiver.deliver(envelope, sender));
            return;
        }
        for (MessageFilter filter : filters) {
            if (filter.catches(link, envelope.message())) {
                if (filter.lateNanos == 0) {
                    lose();
                    return;
                }
                lateNanos = Math.max(lateNanos, filter.lateNanos);
            }
        }
        transmit(envelope, link, lateNanos);
        if (random.nextDouble() < conditions.duplicateRate()
                && mayBeDuplicated(envelope.message())) {
            duplicated++;
            simulation.happened(RareEvent.MESSAGE_REPEATED);
            transmit(envelope, link, lateNanos);
        }
    }

    /** A filter on a node's link to itself drops messages between the roles of its process. */
    private boolean losesLocally(Envelope envelope) {
        if (filters.isEmpty()) {
            return false;
        }
        Link link = new Link(envelope.from().node(), envelope.to().node());
        return filters.stream()
                .anyMatch(filter ->
                        filter.lateNanos == 0 && filter.catches(link, envelope.message()));
    }

    private void lose() {
        lost++;
        simulation.happened(RareEvent.MESSAGE_LOST);
    }

    private void transmit(Envelope envelope, Link link, long lateNanos) {
        Traffic known = traffic.computeIfAbsent(link, _ -> new Traffic());
        long number = ++known.lastSent;
        long connection = known.connection;
        boolean corrupted =
                conditions.corruptRate() > 0 && random.nextDouble() < conditions.corruptRate();
        IncarnationHistory sender = senderIncarnation(link.from());
        IncarnationHistory addressed = receiver.incarnationOf(link.to());
        long delayNanos = lateNanos + conditions.latency().draw(random);
        simulation.after(
                delayNanos,
                () -> {
                    if (!reaches(link.from(), link.to()) || known.connection != connection) {
                        lose();
                        return;
                    }
                    if (number < known.lastArrived) {
                        simulation.happened(RareEvent.MESSAGE_OVERTAKEN);
                    }
                    known.lastArrived = Math.max(number, known.lastArrived);
                    if (delayNanos > leaseNanos) {
                        simulation.happened(RareEvent.MESSAGE_HELD);
                    }
                    if (!Objects.equals(receiver.incarnationOf(link.to()), addressed)) {
                        simulation.happened(RareEvent.MESSAGE_TO_LATER_RUN);
                    }
                    if (corrupted) {
                        arriveCorrupted(envelope, sender, known);
                    } else {
                        receiver.deliver(
                                usual.encoded() ? throughCodec(envelope) : envelope, sender);
                    }
                });
    }

    private IncarnationHistory senderIncarnation(NodeId sending) {
        return Objects.requireNonNull(
                receiver.incarnationOf(sending), "the sender has never started");
    }

    private static Envelope throughCodec(Envelope envelope) {
        return MessageCodec.decode(MessageCodec.encode(envelope));
    }

    private static boolean isOfConnection(Envelope taken, Envelope sent) {
        return taken.from().node().equals(sent.from().node())
                && taken.to().node().equals(sent.to().node());
    }

    private void arriveCorrupted(Envelope envelope, IncarnationHistory sender, Traffic known) {
        WireFrame frame = WireFrame.of(envelope);
        frame.flipBits(1 + random.nextInt(3), random);
        boolean checked = bug != PlantedBug.SKIP_FRAME_CHECKSUM;
        Optional<Envelope> taken = frame.open(checked);
        // A frame whose addresses were corrupted does not belong to this connection.
        if (taken.isPresent() && isOfConnection(taken.get(), envelope)) {
            receiver.deliver(taken.get(), sender);
            return;
        }
        simulation.happened(RareEvent.FRAME_CORRUPTED);
        known.connection++;
        lose();
        receiver.connectionLost(envelope.from().node(), envelope.to().node());
    }

    private boolean mayBeDuplicated(Message message) {
        boolean call =
                message instanceof Message.PartitionCall
                        || message instanceof AdminMessage.AdminCall
                        || message instanceof RelayMessage
                        || message instanceof MetadataMessage.PushTables
                        || message instanceof MetadataMessage.PushChunks;
        return bug == PlantedBug.REPEAT_CALLS || !call;
    }

    /** Carries a message that has a connection of its own, such as a handshake. */
    void carry(NodeId from, NodeId to, Runnable arrival) {
        if (!reaches(from, to) || random.nextDouble() < conditions.lossRate()) {
            lose();
            return;
        }
        int copies = random.nextDouble() < conditions.duplicateRate() ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            simulation.after(
                    conditions.latency().draw(random),
                    () -> {
                        if (reaches(from, to)) {
                            arrival.run();
                        }
                    });
        }
    }

    /** Notifies a transport of a connection's event after one latency, unless the link is cut. */
    void notice(Address of, NodeId about, Runnable notice) {
        if (reaches(about, of.node())) {
            simulation.after(conditions.latency().draw(random), notice);
        }
    }

    /** Returns the number of messages between different machines. */
    public long sent() {
        return sent;
    }

    public long lost() {
        return lost;
    }

    public long duplicated() {
        return duplicated;
    }
}
