package dev.stator.server.roles.node;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.replication.NodeId;
import dev.stator.server.network.transport.Transport;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects the nodes of one process by putting message objects into the receiver's queue. A message
 * to a stopped node is lost, and routers and auto-admin are notified of that.
 */
public final class LocalTransport implements Transport {
    private final Map<NodeId, NodeRuntime> nodes = new ConcurrentHashMap<>();
    private volatile Optional<RouterSide> routers = Optional.empty();

    /** The request routers of the process. Any thread may call them. */
    public interface RouterSide {
        void deliver(Envelope envelope);

        /** Reports that a message will certainly not arrive. */
        void undelivered(Envelope envelope);

        /** Reports that a node will not answer its outstanding requests. */
        void disconnected(NodeId node);
    }

    public void add(NodeRuntime node) {
        nodes.put(node.nodeId(), node);
    }

    /** Removes a stopped node, and notifies the routers that it will not answer. */
    public void remove(NodeId node) {
        nodes.remove(node);
        routers.ifPresent(receiver -> receiver.disconnected(node));
    }

    /**
     * Sets the receiver of all messages to routers. Routers keep running when the node in their
     * address stops.
     */
    public void routeRoutersTo(RouterSide receiver) {
        routers = Optional.of(receiver);
    }

    @Override
    public void send(Envelope envelope) {
        if (envelope.to().role() == Address.Role.ROUTER) {
            routers.ifPresent(receiver -> receiver.deliver(envelope));
            return;
        }
        NodeRuntime node = nodes.get(envelope.to().node());
        if (node != null) {
            node.deliver(envelope);
        } else if (envelope.message() instanceof PushTables
                || envelope.message() instanceof PushChunks) {
            NodeRuntime sender = nodes.get(envelope.from().node());
            if (sender != null) {
                sender.stopped(envelope.to().node());
            }
        } else {
            routers.ifPresent(receiver -> receiver.undelivered(envelope));
        }
    }
}
