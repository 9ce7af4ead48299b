package dev.stator.simulator.workload;

import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.admin.NodeCall.ReplaceNode;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;

/** An operator who drains, undrains, adds and removes nodes while clients run. */
final class OperatorClient {
    private static final long THINK_NANOS_MAX = 6_000_000_000L;

    /** A group needs this many nodes, each in its own zone. */
    private static final int NODES_MIN = 3;

    private final Workload workload;
    private final SplittableRandom random;
    private final TreeSet<String> drained = new TreeSet<>();

    OperatorClient(Workload workload) {
        this.workload = workload;
        this.random = workload.cluster().simulation().split();
    }

    void start() {
        workload.cluster().simulation().after(random.nextLong(THINK_NANOS_MAX), this::act);
    }

    private void act() {
        if (!workload.isRunning()) {
            return;
        }
        List<SimulatedNode> nonMembers =
                workload.cluster().nonMembers().stream().filter(node -> !node.lost()).toList();
        if (!nonMembers.isEmpty() && random.nextInt(3) != 0) {
            add(nonMembers.get(random.nextInt(nonMembers.size())));
        } else if (!drained.isEmpty() && !workload.streamed() && random.nextInt(3) == 0) {
            ask(new ForwardedWrite(new RemoveNode(drained.first())), _ -> {});
        } else {
            drain();
        }
        start();
    }

    private void add(SimulatedNode node) {
        drained.remove(node.name());
        workload.cluster().join(node);
    }

    private void drain() {
        List<SimulatedNode> nodes = workload.cluster().nodes();
        SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
        String name = node.name();
        boolean leaves = !drained.contains(name);
        if (!leaves) {
            drained.remove(name);
        } else if (nodes.size() - drained.size() > NODES_MIN) {
            drained.add(name);
        } else {
            return;
        }
        ask(
                leaves && !node.isUp()
                        ? new ForwardedWrite(new ReplaceNode(name))
                        : new ForwardedWrite(new DrainNode(name, leaves)),
                _ -> workload.cluster().simulation().happened(RareEvent.NODE_DRAINED));
    }

    /** Sends the request through a random node. It is lost if that node is down. */
    private void ask(AdminRequest request, Consumer<AdminResponse> then) {
        List<SimulatedNode> nodes = workload.cluster().nodes();
        nodes.get(random.nextInt(nodes.size())).administer(request, then);
    }
}
