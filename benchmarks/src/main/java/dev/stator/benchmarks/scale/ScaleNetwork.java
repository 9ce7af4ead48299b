package dev.stator.benchmarks.scale;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.NodeId;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.network.transport.Transport;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjIntConsumer;

/**
 * Carries the messages of a cluster in one process. A message between two nodes is encoded and
 * decoded, so it has its real size and shares no memory with its sender. Any thread may send.
 */
final class ScaleNetwork implements Transport {
    /**
     * The traffic of one interval.
     *
     * @param reports the messages from shards to the MemDS and auto-admin of other nodes
     */
    record Traffic(long reports, long bytes, long largestBytes) {}

    /** No replica is placed on such a disk, and none is moved off it. */
    private static final NodeUsage NEARLY_FULL = new NodeUsage(12, 100, 0);

    private final Map<NodeId, ObjIntConsumer<Envelope>> receivers = new ConcurrentHashMap<>();
    private final Set<NodeId> realNodes;
    private final LongAdder reports = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAccumulator largestBytes = new LongAccumulator(Math::max, 0);
    private volatile Optional<Routers> routers = Optional.empty();

    /**
     * @param realNodes seem nearly full, since they cannot replicate a table's group with stub
     *     nodes
     */
    ScaleNetwork(Set<NodeId> realNodes) {
        this.realNodes = realNodes;
    }

    void connect(NodeId node, ObjIntConsumer<Envelope> receiver) {
        receivers.put(node, receiver);
    }

    void connect(Routers all) {
        routers = Optional.of(all);
    }

    /** From now on the node neither sends nor receives, as if its process were killed. */
    void disconnect(NodeId node) {
        receivers.remove(node);
        routers.ifPresent(all -> all.disconnected(node));
    }

    @Override
    public void send(Envelope sent) {
        Address from = sent.from();
        Address to = sent.to();
        ObjIntConsumer<Envelope> receiver = receivers.get(to.node());
        if (receiver == null || !receivers.containsKey(from.node())) {
            routers.ifPresent(all -> all.undelivered(sent));
            return;
        }
        Envelope envelope =
                sent.message() instanceof UsageReported usage && realNodes.contains(from.node())
                        ? new Envelope(from, to, new UsageReported(usage.callId(), NEARLY_FULL))
                        : sent;
        int wireBytes = 0;
        if (!from.node().equals(to.node())) {
            byte[] encoded = MessageCodec.encode(envelope);
            envelope = MessageCodec.decode(encoded);
            wireBytes = encoded.length;
            bytes.add(wireBytes);
            largestBytes.accumulate(wireBytes);
            if (from.role() == Address.Role.STORAGE
                    && (to.role() == Address.Role.ADMIN || to.role() == Address.Role.MEMDS)) {
                reports.increment();
            }
        }
        if (to.role() == Address.Role.ROUTER) {
            routers.orElseThrow().deliver(envelope);
        } else {
            receiver.accept(envelope, wireBytes);
        }
    }

    /** Returns what was sent since the last call. */
    Traffic takeTraffic() {
        return new Traffic(
                reports.sumThenReset(), bytes.sumThenReset(), largestBytes.getThenReset());
    }
}
