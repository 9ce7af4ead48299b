package dev.stator.simulator.cluster;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.relay.Paths;
import dev.stator.protocol.relay.Relay;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.RareEvent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a node's {@link Relay} between its roles and the network, as the server does. */
final class RelayProcess {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Relay.TICK_MILLIS);

    /** A refusal reaches the router in a later turn of its thread. */
    private static final long REFUSAL_NANOS = 50_000;

    private final ArchiveHost host;
    private final IntSupplier level;
    private final Consumer<Envelope> send;
    private final Relay.Callers callers;
    private final Relay relay;

    /**
     * @param level supplies the feature level that is in force
     */
    RelayProcess(
            ArchiveHost host, Consumer<Envelope> send, IntSupplier level, Relay.Callers callers) {
        this.host = host;
        this.level = level;
        this.send = send;
        this.callers = callers;
        this.relay = new Relay(host.id(), send, callers);
    }

    void start() {
        relay.tick(level.getAsInt());
        host.after(host.clock().realNanos(TICK_NANOS), this::start);
    }

    void setNodes(List<ClusterNode> nodes) {
        relay.setNodes(nodes);
    }

    /** Returns what the network is to carry for a message; null if it is refused. */
    @Nullable Envelope route(Envelope envelope) {
        Paths paths = relay.paths();
        if (paths.refuses(envelope)) {
            host.after(REFUSAL_NANOS, () -> callers.undelivered().accept(envelope));
            return null;
        }
        return paths.route(envelope);
    }

    /** Returns what a role is to get for a message that has arrived, if anything. */
    @Nullable Envelope receive(Envelope envelope) {
        if (!Relay.reads(envelope.message())) {
            return envelope;
        }
        Envelope forRole = relay.receive(envelope);
        if (forRole != null && envelope.message() instanceof RelayMessage) {
            host.simulation().happened(RareEvent.MESSAGE_RELAYED);
        }
        return forRole;
    }

    /** Returns whether the sender acts on a notification that this message has not arrived. */
    static boolean needsLossNotification(Envelope envelope) {
        return envelope.from().role() == Address.Role.ROUTER
                || envelope.message() instanceof RelayMessage.RelayedFrom;
    }

    /** Takes a message of this node that has certainly not arrived. */
    void undelivered(Envelope envelope) {
        Envelope returned = Paths.returned(envelope);
        if (returned != null) {
            send.accept(returned);
        } else {
            callers.undelivered().accept(envelope);
        }
    }

    void onHandshake(NodeId node, boolean isAdmitted) {
        relay.onHandshake(node, isAdmitted);
    }

    boolean isRelayed(NodeId node) {
        return relay.paths().isRelayed(node);
    }
}
