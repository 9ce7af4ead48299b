package dev.stator.protocol.relay;

import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Paths} of one process to the other nodes, and relays their messages.
 *
 * <p>The answers to the shards' heartbeats show that a link works in both directions. When they
 * stop, the process probes the node directly and through one other node after the other. The first
 * one that brings an answer is the relay. The node at the other end misses its answers too, and
 * finds its own relay. The probes also show if the direct link is too slow.
 *
 * <p>A message is sent once, over one path, and passes one relay at most. So it can be lost or
 * overtaken, but never duplicated. Below {@link FeatureLevel#RELAYS} all paths are direct, and
 * nothing relayed is accepted.
 *
 * <p>A relayed message is dropped unless its sender and its relay are two other nodes of the
 * cluster, the direct link to the sender is suspect, and this node has not refused the sender.
 *
 * <p>One thread at a time may use it.
 */
public final class Relay {
    public static final long TICK_MILLIS = 100;

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);

    private final NodeId self;
    private final Consumer<Envelope> send;
    private final Callers callers;
    private final Map<NodeId, PeerPath> peers = new TreeMap<>();

    /** Never iterated. */
    private final Map<NodeId, String> zones = new HashMap<>();

    private Paths paths = Paths.DIRECT;
    private int level;
    private long tick;

    /**
     * How the routers learn of failures.
     *
     * @param undelivered takes a router's message that will certainly not arrive
     * @param lost takes a node, and the age in nanoseconds from which its calls get no answer
     */
    public record Callers(Consumer<Envelope> undelivered, ObjLongConsumer<NodeId> lost) {}

    /**
     * @param send sends over the direct link
     */
    public Relay(NodeId self, Consumer<Envelope> send, Callers callers) {
        this.self = self;
        this.send = send;
        this.callers = callers;
    }

    public Paths paths() {
        return paths;
    }

    public void setNodes(List<ClusterNode> nodes) {
        zones.clear();
        for (ClusterNode node : nodes) {
            zones.put(node.node(), node.zone());
            if (!node.node().equals(self)) {
                peers.computeIfAbsent(node.node(), _ -> new PeerPath());
            }
        }
        peers.keySet().removeIf(node -> !zones.containsKey(node));
        publish();
    }

    /**
     * Records the result of a node's handshake. After a refusal, relayed messages from that node
     * are dropped.
     */
    public void onHandshake(NodeId node, boolean isAdmitted) {
        PeerPath path = peers.get(node);
        if (path != null) {
            path.onHandshake(isAdmitted);
        }
    }

    /** Returns whether {@link #receive} has to see a message from another node. */
    public static boolean reads(Message message) {
        return message instanceof RelayMessage
                || message instanceof Message.BetweenNodes(NodeMessage.HeartbeatAnswer _);
    }

    /**
     * Takes a message that it {@linkplain #reads reads}.
     *
     * @return what a role of this node is to get, if anything
     * @throws MalformedEncodingException if a relayed envelope is not what a node may relay
     */
    public @Nullable Envelope receive(Envelope envelope) {
        NodeId from = envelope.from().node();
        if (!(envelope.message() instanceof RelayMessage message)) {
            heartbeatAnswered(from, envelope.message());
            return envelope;
        }
        if (level < FeatureLevel.RELAYS) {
            return null; // No time is counted yet, so every link would seem suspect.
        }
        switch (message) {
            case RelayMessage.Probe probe -> answerProbe(from, null, probe);
            case RelayMessage.ProbeAnswer answer -> probeAnswered(from, null, answer);
            case RelayMessage.RelayTo(NodeId receiver, var content) ->
                    forward(from, receiver, content);
            case RelayMessage.NotRelayed(var content) ->
                    onNotRelayed(from, MessageCodec.decode(content.unsafeArray()));
            case RelayMessage.RelayedFrom(NodeId sender, var content) -> {
                return receiveRelayed(sender, from, decodeRelayed(sender, self, content));
            }
        }
        return null;
    }

    private static Envelope decodeRelayed(NodeId sender, NodeId receiver, Bytes content) {
        Envelope envelope = MessageCodec.decode(content.unsafeArray());
        if (!envelope.from().node().equals(sender) || !envelope.to().node().equals(receiver)) {
            throw new MalformedEncodingException("a relayed message is of other nodes");
        }
        if (!(envelope.message() instanceof RelayMessage.Probe
                || envelope.message() instanceof RelayMessage.ProbeAnswer
                || Paths.mayBeRelayed(envelope))) {
            throw new MalformedEncodingException("a message of this kind is never relayed");
        }
        return envelope;
    }

    /**
     * Forwards a message as its relay. It is validated here, so that bad content closes the
     * sender's connection, and not this node's connection to the receiver.
     */
    private void forward(NodeId sender, NodeId receiver, Bytes content) {
        var _ = decodeRelayed(sender, receiver, content);
        send.accept(
                areOtherNodes(sender, receiver)
                        ? Paths.between(
                                self, receiver, new RelayMessage.RelayedFrom(sender, content))
                        : Paths.between(self, sender, new RelayMessage.NotRelayed(content)));
    }

    private boolean areOtherNodes(NodeId one, NodeId another) {
        return !one.equals(another) && peers.containsKey(one) && peers.containsKey(another);
    }

    /**
     * Returns the path to a node if this relay's messages about it are accepted now; otherwise
     * null.
     */
    private @Nullable PeerPath suspectPath(NodeId node, NodeId relay) {
        PeerPath path = areOtherNodes(node, relay) ? peers.get(node) : null;
        return path != null && path.acceptsRelayed(tick) ? path : null;
    }

    /** Only routers act on a loss. The other roles retry what stays unanswered. */
    private void onNotRelayed(NodeId relay, Envelope envelope) {
        if (!envelope.from().node().equals(self)) {
            throw new MalformedEncodingException("a returned message is of another node");
        }
        if (envelope.from().role() == Address.Role.ROUTER
                && suspectPath(envelope.to().node(), relay) != null) {
            callers.undelivered().accept(envelope);
        }
    }

    private @Nullable Envelope receiveRelayed(NodeId sender, NodeId relay, Envelope envelope) {
        PeerPath path = suspectPath(sender, relay);
        if (path == null) {
            return null;
        }
        if (envelope.message() instanceof RelayMessage.Probe probe) {
            if (path.answersRelayedProbes(tick)) {
                answerProbe(sender, relay, probe);
            }
        } else if (envelope.message() instanceof RelayMessage.ProbeAnswer answer) {
            probeAnswered(sender, relay, answer);
        } else {
            path.peerRelays(tick);
            path.answered(relay, tick); // The sender has tried this relay in both directions.
            choose(path);
            return envelope;
        }
        return null;
    }

    private void answerProbe(NodeId node, @Nullable NodeId relay, RelayMessage.Probe probe) {
        sendOver(relay, node, new RelayMessage.ProbeAnswer(probe.tick()));
    }

    private void sendOver(@Nullable NodeId relay, NodeId node, RelayMessage message) {
        send.accept(Paths.through(relay, Paths.between(self, node, message)));
    }

    private void heartbeatAnswered(NodeId node, Message message) {
        PeerPath path = peers.get(node);
        if (path != null
                && message instanceof Message.BetweenNodes(NodeMessage.HeartbeatAnswer answer)) {
            path.heartbeatAnswered(answer.renews(), tick);
            choose(path);
        }
    }

    private void probeAnswered(
            NodeId node, @Nullable NodeId relay, RelayMessage.ProbeAnswer answer) {
        PeerPath path = peers.get(node);
        if (path != null) {
            path.probeAnswered(relay, answer.tick(), tick);
            choose(path);
        }
    }

    private void choose(PeerPath path) {
        if (path.choose(tick)) {
            publish();
        }
    }

    /** Counts another {@link #TICK_MILLIS}. */
    public void tick(int levelInForce) {
        if (levelInForce < FeatureLevel.RELAYS) {
            return;
        }
        tick++;
        boolean hasChanged = level != levelInForce;
        level = levelInForce;
        for (PeerPath path : peers.values()) {
            hasChanged |= path.choose(tick);
        }
        if (hasChanged) {
            publish();
        }
        peers.forEach((node, path) -> {
            if (path.givesUp(tick)) {
                callers.lost().accept(node, path.ticksSinceLeft(tick) * TICK_NANOS);
            }
            if (path.probes(tick)) {
                probe(node, path);
            }
        });
    }

    private void probe(NodeId node, PeerPath path) {
        sendOver(null, node, new RelayMessage.Probe(tick));
        NodeId relay = path.workingRelay(tick);
        if (relay != null) {
            sendOver(relay, node, new RelayMessage.Probe(tick));
        }
        List<NodeId> candidates = path.hasFastRelay(tick) ? List.of() : relaysTo(node);
        if (!candidates.isEmpty()) {
            NodeId next = candidates.get(Math.floorMod(path.tryRelay(), candidates.size()));
            sendOver(next, node, new RelayMessage.Probe(tick));
        }
    }

    /**
     * Returns the nodes that answer directly. Those of a third zone come first, since a link
     * between two zones fails for all their nodes. Their order depends on the pair of nodes, which
     * spreads the load.
     */
    private List<NodeId> relaysTo(NodeId node) {
        List<NodeId> third = new ArrayList<>();
        List<NodeId> others = new ArrayList<>();
        peers.forEach((peer, path) -> {
            if (path.isDirect() && !peer.equals(node)) {
                (sharesZone(peer, self) || sharesZone(peer, node) ? others : third).add(peer);
            }
        });
        Collections.rotate(third, Long.hashCode(self.low() + node.low()));
        third.addAll(others);
        return third;
    }

    private boolean sharesZone(NodeId one, NodeId other) {
        return zones.getOrDefault(one, "").equals(zones.get(other));
    }

    private void publish() {
        Map<NodeId, NodeId> relays = new HashMap<>();
        Set<NodeId> unreachable = new HashSet<>();
        peers.forEach((node, path) -> {
            NodeId relay = path.relay();
            if (relay != null) {
                relays.put(node, relay);
            } else if (!path.isDirect()) {
                unreachable.add(node);
            }
        });
        paths = level < FeatureLevel.RELAYS ? Paths.DIRECT : new Paths(relays, unreachable, level);
    }
}
