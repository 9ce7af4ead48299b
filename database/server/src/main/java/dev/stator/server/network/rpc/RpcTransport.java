package dev.stator.server.network.rpc;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.network.transport.Transport;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to the nodes of other processes over TCP, and to those of this process directly.
 */
public final class RpcTransport implements Transport, AutoCloseable {
    /** Beyond it, whoever went first is not told any more. */
    static final int FORMER_MAX = 64;

    /** For each thread that sends; a chunk of a snapshot fits. */
    private static final int REUSED_BYTES_MAX = 2 << 20;

    private final ThreadLocal<BinaryWriter> writers = ThreadLocal.withInitial(BinaryWriter::new);
    private final NodeId self;
    private final Consumer<Envelope> local;
    private final LossListener listener;
    private final AnnouncedLevels levels;
    private final LocalIdentity identity;
    private final Io io;
    private final SendBudget budget;
    private volatile Map<NodeId, RpcPeer> peers = Map.of();

    /** Those that are nodes no more, and may not know it; the last to go comes last. */
    private volatile SequencedMap<NodeId, RpcPeer> former = new LinkedHashMap<>();

    /** The node that sends, its cluster, and its runs. */
    public record LocalIdentity(
            UUID cluster,
            NodeId self,
            IncarnationHistory incarnations,
            AnnouncedLevels levels,
            int shards) {
        /** Of a node that is nowhere told of feature levels. */
        public LocalIdentity(UUID cluster, NodeId self, IncarnationHistory incarnations) {
            this(cluster, self, incarnations, new AnnouncedLevels(), 1);
        }
    }

    /**
     * What connections run on, and are secured by.
     *
     * @param tls empty to leave them plain
     * @param clocks what nodes tell each other of the time
     * @param outgoingBytes of the messages that may wait for all other nodes together
     */
    public record Io(
            EventLoopGroup group,
            Liveness liveness,
            Optional<RpcTls> tls,
            WallClocks clocks,
            long outgoingBytes) {
        public Io(
                EventLoopGroup group, Optional<RpcTls> tls, WallClocks clocks, long outgoingBytes) {
            this(group, Liveness.DEFAULT, tls, clocks, outgoingBytes);
        }
    }

    /**
     * What is known of messages that do not arrive. Called by any thread; none may send from
     * within.
     */
    public interface LossListener {
        /** The message will certainly not arrive. */
        void undelivered(Envelope envelope);

        /** The message was not sent, since the other node is too old to read it. */
        default void notUnderstood(Envelope envelope) {
            undelivered(envelope);
        }

        /**
         * What was sent to the node lately may not have arrived, and what it was asked may not be
         * answered.
         */
        void disconnected(NodeId node);

        /**
         * Another node knows runs of this one that its directory does not: it was put back to an
         * older copy, or there are two of it. It must not vote.
         */
        void onStaleCopy(String reason);

        /** Another node hears another process that runs as this node. This one must stop. */
        default void onDuplicateProcess(String reason) {}
    }

    /**
     * Sends nothing yet; connections are opened when needed.
     *
     * @param addresses of the other nodes, each with those to be tried
     * @param local takes what is for this node
     */
    public RpcTransport(
            LocalIdentity identity,
            Map<NodeId, List<InetSocketAddress>> addresses,
            Io io,
            Consumer<Envelope> local,
            LossListener listener) {
        this.self = identity.self();
        this.local = local;
        this.listener = listener;
        this.levels = identity.levels();
        this.identity = identity;
        this.io = io;
        this.budget = new SendBudget(io.outgoingBytes());
        setPeers(addresses);
    }

    /** From now on these are the other nodes, and there they are reached. */
    public synchronized void setPeers(Map<NodeId, List<InetSocketAddress>> addresses) {
        Map<NodeId, RpcPeer> before = peers;
        Map<NodeId, RpcPeer> present = new LinkedHashMap<>();
        SequencedMap<NodeId, RpcPeer> gone = new LinkedHashMap<>(former);
        addresses.forEach((node, known) -> {
            RpcPeer returning = gone.remove(node);
            RpcPeer peer = before.getOrDefault(node, returning);
            if (peer == null) {
                peer = peer(node, known);
            } else {
                peer.setAddresses(known);
            }
            present.put(node, peer);
        });
        peers = Collections.unmodifiableMap(present);
        before.forEach((node, peer) -> {
            if (!present.containsKey(node)) {
                gone.put(node, peer);
            }
        });
        while (gone.size() > FORMER_MAX) {
            gone.pollFirstEntry().getValue().close();
        }
        former = gone;
    }

    private RpcPeer peer(NodeId node, List<InetSocketAddress> addresses) {
        byte[] handshake =
                new RpcHandshake.ForMessages(
                                identity.cluster(),
                                self,
                                node,
                                identity.incarnations(),
                                identity.shards())
                        .encode();
        return new RpcPeer(
                addresses,
                new RpcPeer.Preamble(node, handshake, levels),
                io,
                new Outbox(budget),
                new RpcPeer.ConnectionListener() {
                    @Override
                    public void disconnected() {
                        listener.disconnected(node);
                    }

                    @Override
                    public void onStaleCopy(String reason) {
                        listener.onStaleCopy(reason);
                    }

                    @Override
                    public void onDuplicateProcess(String reason) {
                        listener.onDuplicateProcess(reason);
                    }
                });
    }

    @Override
    public void send(Envelope envelope) {
        if (envelope.to().node().equals(self)) {
            local.accept(envelope);
            return;
        }
        RpcPeer peer = peerOrReportLoss(envelope);
        if (peer != null) {
            add(peer, envelope);
            peer.wakeUp();
        }
    }

    @Override
    public void sendAll(List<Envelope> envelopes) {
        Map<RpcPeer, MessageBatcher> batchers = new LinkedHashMap<>();
        List<Envelope> toSelf = new ArrayList<>();
        for (Envelope envelope : envelopes) {
            if (envelope.to().node().equals(self)) {
                toSelf.add(envelope);
                continue;
            }
            RpcPeer peer = peerOrReportLoss(envelope);
            if (peer != null) {
                batchers.computeIfAbsent(peer, this::newBatcher).add(envelope);
            }
        }
        batchers.values().forEach(MessageBatcher::flush);
        batchers.keySet().forEach(RpcPeer::wakeUp);
        toSelf.forEach(local);
    }

    private MessageBatcher newBatcher(RpcPeer peer) {
        boolean isAllowed = levels.inForce() >= FeatureLevel.MESSAGE_BATCHES;
        return new MessageBatcher(
                group -> isAllowed && !peer.holdsBack(group), envelope -> add(peer, envelope));
    }

    /** Null where the message is for no node that is known; its loss has been told then. */
    private @Nullable RpcPeer peerOrReportLoss(Envelope envelope) {
        RpcPeer known = peers.get(envelope.to().node());
        RpcPeer peer = known != null ? known : former.get(envelope.to().node());
        if (peer == null) {
            listener.undelivered(envelope);
        }
        return peer;
    }

    private void add(RpcPeer peer, Envelope envelope) {
        if (Compatibility.isHeldBack(envelope.message(), levels.offered(), peer.readsUpTo())) {
            listener.notUnderstood(envelope);
        } else if (!encodeFor(peer, envelope)) {
            listener.undelivered(envelope);
        }
    }

    /** Encodes into memory that is reused, and returns whether the peer has taken a copy. */
    private boolean encodeFor(RpcPeer peer, Envelope envelope) {
        BinaryWriter writer = writers.get();
        writer.reset();
        MessageCodec.write(writer, envelope);
        if (writer.unsafeArray().length > REUSED_BYTES_MAX) {
            writers.remove();
        }
        return peer.add(writer.unsafeArray(), writer.size(), orderOf(envelope));
    }

    /**
     * Heartbeats carry the leases of all groups, and are not to wait behind, or be dropped because
     * of, what single groups send. Messages of one group keep their order: a follower cannot take
     * an entry before the one below it.
     */
    private static SendOrder orderOf(Envelope envelope) {
        return switch (envelope.message()) {
            case Message.BetweenNodes _, RelayMessage.Probe _, RelayMessage.ProbeAnswer _ ->
                    new SendOrder.Urgent();
            case Message.Replication(GroupId group, var _) -> new SendOrder.InGroup(group);
            default -> new SendOrder.Unordered();
        };
    }

    /**
     * Returns the same admission, which also connects at once to each node that it admits. The
     * node's greeting shows that it runs, and that the network has healed.
     */
    public RpcServer.PeerAdmission redialing(RpcServer.PeerAdmission admission) {
        return (node, incarnations) -> {
            boolean isAdmitted = admission.admit(node, incarnations);
            RpcPeer peer = peers.get(node);
            if (isAdmitted && peer != null) {
                peer.redial();
            }
            return isAdmitted;
        };
    }

    /** The feature level that this node and all others offer, as far as they can be reached. */
    public int offeredLevel() {
        return peers.values().stream().mapToInt(RpcPeer::level).reduce(levels.offered(), Math::min);
    }

    /** Tells the other nodes that a higher feature level is in force. */
    public void announceLevels() {
        peers.values().forEach(RpcPeer::announceLevels);
    }

    /** Messages that could not be sent, to all nodes together. */
    public long dropped() {
        return peers.values().stream().mapToLong(RpcPeer::dropped).sum();
    }

    /** Bytes of messages that wait to be sent, to all nodes together. */
    long queuedBytes() {
        return peers.values().stream().mapToLong(RpcPeer::queuedBytes).sum();
    }

    @Override
    public void close() {
        peers.values().forEach(RpcPeer::close);
        former.values().forEach(RpcPeer::close);
    }
}
