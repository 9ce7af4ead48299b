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
    /**
     * The most removed nodes that stay reachable. Beyond it, the one removed first is forgotten.
     */
    static final int FORMER_MAX = 64;

    /** The largest encoding buffer that a sending thread keeps. A chunk of a snapshot fits. */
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

    /** The removed nodes, which may not know of their removal yet, in the order of removal. */
    private volatile SequencedMap<NodeId, RpcPeer> former = new LinkedHashMap<>();

    /** The node that sends, its cluster, and its incarnations. */
    public record LocalIdentity(
            UUID cluster,
            NodeId self,
            IncarnationHistory incarnations,
            AnnouncedLevels levels,
            int shards) {
        /** Creates the identity of a node with one shard and no listener for feature levels. */
        public LocalIdentity(UUID cluster, NodeId self, IncarnationHistory incarnations) {
            this(cluster, self, incarnations, new AnnouncedLevels(), 1);
        }
    }

    /**
     * The threads, security and limits that all connections share.
     *
     * @param tls empty for plain connections
     * @param clocks compares the wall clocks of the nodes
     * @param outgoingBytes bounds the queued messages for all other nodes together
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
     * Receives reports of lost messages and refused connections. Any thread may call it, and its
     * methods must not send.
     */
    public interface LossListener {
        /** The message will certainly not arrive. */
        void undelivered(Envelope envelope);

        /** The message was not sent, since the other node is too old to read it. */
        default void notUnderstood(Envelope envelope) {
            undelivered(envelope);
        }

        /** Recent messages to the node may be lost, and requests to it may stay unanswered. */
        void disconnected(NodeId node);

        /**
         * Another node knows incarnations of this node that its directory lacks. The directory was
         * restored from an older copy, or exists twice. This node must not vote.
         */
        void onStaleCopy(String reason);

        /**
         * Another node is connected to a second process that runs as this node. This one must stop.
         */
        default void onDuplicateProcess(String reason) {}
    }

    /**
     * Sends nothing yet; connections are opened when needed.
     *
     * @param addresses the addresses to try for each other node
     * @param local receives the messages for this node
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

    /** Replaces the set of other nodes and their addresses. */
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

    /** Returns the message's peer. If the node is unknown, it reports the loss and returns null. */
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
     * Returns how a message is queued. Heartbeats carry the leases of all groups, so the traffic of
     * single groups must neither delay nor displace them. Messages of one group keep their order,
     * because a follower cannot accept an entry before its predecessor.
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
     * Wraps an admission, so that this node connects at once to each node that it admits. That
     * node's handshake shows that it runs, and that the network has recovered.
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

    /**
     * Returns the highest feature level that all nodes offer. An unreachable node counts as
     * offering the first level.
     */
    public int offeredLevel() {
        return peers.values().stream().mapToInt(RpcPeer::level).reduce(levels.offered(), Math::min);
    }

    /** Notifies the other nodes that a higher feature level is in force. */
    public void announceLevels() {
        peers.values().forEach(RpcPeer::announceLevels);
    }

    /** Returns the number of messages that could not be sent, over all nodes. */
    public long dropped() {
        return peers.values().stream().mapToLong(RpcPeer::dropped).sum();
    }

    /** Returns the bytes of the queued messages, over all nodes. */
    long queuedBytes() {
        return peers.values().stream().mapToLong(RpcPeer::queuedBytes).sum();
    }

    @Override
    public void close() {
        peers.values().forEach(RpcPeer::close);
        former.values().forEach(RpcPeer::close);
    }
}
