package dev.stator.simulator.cluster;

import dev.stator.protocol.canary.CanaryProbe;
import dev.stator.protocol.canary.CanaryRole;
import dev.stator.protocol.canary.CanaryTiming;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A node's part in the canaries, in a cluster that was given a way to probe. */
public final class CanaryProcess {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Host process;
    private final ClusterNode self;
    private final long starts;
    private final Prober prober;
    private final CanaryRole role;

    /** The nodes whose probe is in flight, or was begun less than a period ago. */
    private final Set<NodeId> probed = new TreeSet<>();

    /** Probes the endpoint of a node. */
    public interface Prober {
        /**
         * @param then takes the problem, or an empty text; exactly once
         */
        void probe(NodeId from, NodeId to, Consumer<String> then);
    }

    /** The process of the node. Its actions end with it, and wait while it is paused. */
    interface Host {
        long clockNanos();

        void after(long realNanos, Runnable action);

        void run(Runnable action);
    }

    CanaryProcess(
            Host process, ClusterNode self, long starts, Consumer<Envelope> send, Prober prober) {
        this.process = process;
        this.self = self;
        this.starts = starts;
        this.prober = prober;
        role =
                new CanaryRole(
                        self.node(), starts, CanaryTiming.DEFAULT, send, process.clockNanos());
    }

    void start(List<ClusterNode> nodes) {
        setNodes(nodes);
        if (self.has(NodeRole.ROUTER)) {
            role.open(new CanaryMessage.CanaryEndpoint(self.name(), "secret " + starts), true);
        }
        tick();
    }

    void setNodes(List<ClusterNode> nodes) {
        role.setNodes(nodes, process.clockNanos());
    }

    void receive(NodeId from, CanaryMessage message) {
        role.receive(from, message, process.clockNanos());
    }

    boolean isWithdrawn() {
        return role.withdrawal(process.clockNanos()).isPresent();
    }

    private void tick() {
        role.onTick(process.clockNanos());
        for (CanaryRole.ProbeTarget target : role.targets(process.clockNanos())) {
            if (probed.add(target.node().node())) {
                probe(target.node().node());
            }
        }
        process.after(TICK_NANOS, this::tick);
    }

    private void probe(NodeId target) {
        long startNanos = process.clockNanos();
        prober.probe(
                self.node(),
                target,
                problem ->
                        process.run(() -> {
                            long endNanos = process.clockNanos();
                            role.onProbe(target, new CanaryProbe(startNanos, endNanos, problem));
                            process.after(
                                    Math.max(0, startNanos + role.probeNanos() - endNanos),
                                    () -> probed.remove(target));
                        }));
    }
}
