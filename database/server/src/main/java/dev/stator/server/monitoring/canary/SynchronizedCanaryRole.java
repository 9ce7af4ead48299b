package dev.stator.server.monitoring.canary;

import dev.stator.protocol.canary.CanaryProbe;
import dev.stator.protocol.canary.CanaryRole;
import dev.stator.protocol.canary.CanaryRole.ProbeTarget;
import dev.stator.protocol.canary.CanaryTiming;
import dev.stator.protocol.canary.Withdrawal;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.server.network.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ObjLongConsumer;

/**
 * Wraps the pure {@link CanaryRole} with a clock and a lock. No thread blocks or sends while it
 * holds the lock.
 */
final class SynchronizedCanaryRole {
    private final CanaryTiming timing;
    private final Transport transport;
    private final List<Envelope> outgoing = new ArrayList<>();
    private final CanaryRole role;

    SynchronizedCanaryRole(NodeId self, CanaryTiming timing, Transport transport) {
        this.timing = timing;
        this.transport = transport;
        long incarnation = ThreadLocalRandom.current().nextLong();
        role = new CanaryRole(self, incarnation, timing, outgoing::add, System.nanoTime());
    }

    CanaryTiming timing() {
        return timing;
    }

    /** Runs a step of the role at the current time, and then sends its messages. */
    private void step(ObjLongConsumer<CanaryRole> step) {
        List<Envelope> toSend;
        synchronized (this) {
            step.accept(role, System.nanoTime());
            toSend = List.copyOf(outgoing);
            outgoing.clear();
        }
        toSend.forEach(transport::send);
    }

    void setNodes(List<ClusterNode> nodes) {
        step((own, nowNanos) -> own.setNodes(nodes, nowNanos));
    }

    void receive(NodeId from, CanaryMessage message) {
        step((own, nowNanos) -> own.receive(from, message, nowNanos));
    }

    void tick() {
        step(CanaryRole::onTick);
    }

    void close() {
        step(CanaryRole::close);
    }

    synchronized void open(CanaryMessage.CanaryEndpoint endpoint, boolean byOthers) {
        role.open(endpoint, byOthers);
    }

    synchronized void onProbe(NodeId node, CanaryProbe probe) {
        role.onProbe(node, probe);
    }

    synchronized List<ProbeTarget> targets() {
        return role.targets(System.nanoTime());
    }

    Optional<ProbeTarget> target(NodeId node) {
        return targets().stream().filter(target -> target.node().node().equals(node)).findAny();
    }

    synchronized long probeNanos() {
        return role.probeNanos();
    }

    synchronized Optional<Withdrawal> withdrawal() {
        return role.withdrawal(System.nanoTime());
    }
}
