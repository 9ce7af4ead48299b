package dev.stator.server.startup.process;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.relay.Paths;
import dev.stator.protocol.relay.Relay;
import dev.stator.protocol.relay.Relay.Callers;
import dev.stator.replication.NodeId;
import dev.stator.server.network.rpc.RpcServer;
import dev.stator.server.network.transport.Transport;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends each message over the path that the {@link Relay} has found. A router is notified at once
 * if its receiver is unresponsive or unreachable, and can try another node.
 *
 * <p>Any thread may call it. Senders take no lock.
 */
final class RelayingTransport implements Transport {
    private final Transport direct;
    private final IntSupplier level;
    private final FailureDetector failureDetector;
    private final Callers callers;
    private final Relay relay;
    private volatile Paths paths = Paths.DIRECT;

    /**
     * The messages that this node could not relay, and returns to their senders. The direct
     * transport reports them from within a send, which must not be re-entered, so they wait here
     * until {@link #read} ends.
     */
    private final Queue<Envelope> returning = new ConcurrentLinkedQueue<>();

    /**
     * Wraps the direct transport.
     *
     * @param level supplies the feature level that is in force
     */
    RelayingTransport(
            NodeId self,
            Transport direct,
            IntSupplier level,
            FailureDetector failureDetector,
            Callers callers) {
        this.direct = direct;
        this.level = level;
        this.failureDetector = failureDetector;
        this.callers = callers;
        this.relay = new Relay(self, direct::send, callers);
    }

    @Override
    public void send(Envelope envelope) {
        Paths present = paths;
        NodeId to = envelope.to().node();
        boolean isForUnresponsive =
                envelope.from().role() == Address.Role.ROUTER
                        && failureDetector.isUnresponsive(to)
                        && !present.isRelayed(to);
        if (isForUnresponsive || present.refuses(envelope)) {
            callers.undelivered().accept(envelope);
        } else {
            direct.send(present.route(envelope));
        }
    }

    /** Sends several messages. Only shards call this, and their messages are never refused. */
    @Override
    public void sendAll(List<Envelope> envelopes) {
        Paths present = paths;
        direct.sendAll(
                present.hasRelays() ? envelopes.stream().map(present::route).toList() : envelopes);
    }

    /**
     * Handles a message from another node. Returns the message to deliver to a role, or null if
     * there is none.
     */
    @Nullable Envelope receive(Envelope envelope) {
        Envelope forRole = Relay.reads(envelope.message()) ? read(envelope) : envelope;
        NodeId from = envelope.from().node();
        // A process whose shards hang still answers probes, and one that receives nothing still
        // sends heartbeats. Both must count as unresponsive.
        boolean isOfProcess =
                envelope.message() instanceof RelayMessage
                        || envelope.message() instanceof SpeedMessage;
        if (!isOfProcess && !paths.isUnreachable(from)) {
            failureDetector.onContact(from);
        }
        return forRole;
    }

    private synchronized @Nullable Envelope read(Envelope envelope) {
        Envelope forRole = relay.receive(envelope);
        paths = relay.paths();
        for (Envelope next = returning.poll(); next != null; next = returning.poll()) {
            direct.send(next);
        }
        return forRole;
    }

    /** Handles a message that the direct transport has certainly not sent. */
    void undelivered(Envelope envelope) {
        Envelope returned = Paths.returned(envelope);
        if (returned != null) {
            returning.add(returned);
        } else {
            callers.undelivered().accept(Paths.original(envelope));
        }
    }

    /** Wraps an admission check, so that its refusals also apply to relayed messages. */
    RpcServer.PeerAdmission wrapAdmission(RpcServer.PeerAdmission admission) {
        return (node, incarnations) -> {
            boolean isAdmitted = admission.admit(node, incarnations);
            onHandshake(node, isAdmitted);
            return isAdmitted;
        };
    }

    private synchronized void onHandshake(NodeId node, boolean isAdmitted) {
        relay.onHandshake(node, isAdmitted);
    }

    boolean isRelayed(NodeId node) {
        return paths.isRelayed(node);
    }

    /**
     * Notifies the routers that the direct link to a node has failed, unless they do not use it.
     */
    void linkLost(NodeId node) {
        if (!paths.isRelayed(node)) {
            callers.lost().accept(node, 0);
        }
    }

    synchronized void setNodes(List<ClusterNode> nodes) {
        relay.setNodes(nodes);
        paths = relay.paths();
    }

    /** Advances the relay. Call it every {@link Relay#TICK_MILLIS}. */
    synchronized void tick() {
        relay.tick(level.getAsInt());
        paths = relay.paths();
    }
}
