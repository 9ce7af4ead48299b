package dev.stator.simulator.fault;

import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.simulator.cluster.MessageKind;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Drops or delays the messages of one kind, while all others arrive ({@link Fault#SIEVE}). Under
 * uniform loss a later message soon replaces a lost one. Under this fault none does.
 */
final class MessageFaults {
    private static final long MILLIS = 1_000_000;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final BooleanSupplier active;
    private final boolean indexed;
    private boolean aimsAtMetadata;

    /** The links that a filter covers. */
    private enum Shape {
        FROM_ONE_TO_ONE,
        BETWEEN_TWO,
        FROM_ONE,
        TO_ONE,
        EVERYWHERE
    }

    /**
     * @param active whether faults still come
     * @param indexed whether there are global indexes: half of the filters make them lag then
     */
    MessageFaults(
            SimulatedCluster cluster,
            SplittableRandom random,
            BooleanSupplier active,
            boolean indexed) {
        this.indexed = indexed;
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = random;
        this.active = active;
    }

    /** From now on, half of the filters keep the updates of tables from one node. */
    void aimAtMetadata() {
        aimsAtMetadata = true;
    }

    void inject() {
        if (aimsAtMetadata && random.nextBoolean()) {
            withholdMetadata();
        } else {
            filterAnyKind();
        }
    }

    /**
     * The node's MemDS gets no pushes and its router reaches no other MemDS, for longer than a
     * change of a policy may take. Often the router still reaches auto-admin.
     */
    private void withholdMetadata() {
        SimulatedNode victim = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        List<MessageKind> kinds = new ArrayList<>();
        kinds.add(new MessageKind(MetadataMessage.PushChunks.class));
        kinds.add(new MessageKind(MetadataMessage.TableFound.class));
        if (random.nextInt(3) == 0) {
            kinds.add(new MessageKind(AdminMessage.AdminAnswer.class));
        }
        simulation.happened(RareEvent.METADATA_WITHHELD);
        simulation.note("%s are lost on their way to %s".formatted(kinds, victim.name()));
        long lengthNanos = (8_000 + random.nextLong(8_000)) * MILLIS;
        for (MessageKind kind : kinds) {
            SimulatedNetwork.MessageFilter filter = cluster.network().filter(kind, 0);
            cluster.nodes().stream()
                    .filter(other -> !other.id().equals(victim.id()))
                    .forEach(other -> filter.link(other.id(), victim.id()));
            repairAfter(lengthNanos, kind, filter);
        }
    }

    private void filterAnyKind() {
        List<MessageKind> kinds =
                random.nextInt(4) == 0 ? MessageKind.ALL : MessageKind.REPLICATION;
        MessageKind kind =
                indexed && random.nextBoolean()
                        ? new MessageKind(IndexMessage.ApplyChanges.class)
                        : kinds.get(random.nextInt(kinds.size()));
        boolean lost = random.nextBoolean();
        long lateMillis = lost ? 0 : 50 + random.nextLong(3_000);
        Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
        List<SimulatedNode> nodes = cluster.nodes();
        int one = random.nextInt(nodes.size());
        int other = (one + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
        SimulatedNetwork.MessageFilter filter = cluster.network().filter(kind, lateMillis * MILLIS);
        for (int from = 0; from < nodes.size(); from++) {
            for (int to = 0; to < nodes.size(); to++) {
                boolean caught =
                        switch (shape) {
                            case FROM_ONE_TO_ONE -> from == one && to == other;
                            case BETWEEN_TWO ->
                                    (from == one && to == other) || (from == other && to == one);
                            case FROM_ONE -> from == one;
                            case TO_ONE -> to == one;
                            case EVERYWHERE -> true;
                        };
                if (caught && from != to) {
                    filter.link(nodes.get(from).id(), nodes.get(to).id());
                }
            }
        }
        simulation.happened(lost ? RareEvent.KIND_LOST : RareEvent.KIND_LATE);
        simulation.note(
                "%s is %s, %s of %s"
                        .formatted(
                                kind,
                                lost ? "lost" : "late by " + lateMillis + " ms",
                                shape,
                                nodes.get(one).name()));
        repairAfter((300 + random.nextLong(6_000)) * MILLIS, kind, filter);
    }

    private void repairAfter(long nanos, MessageKind kind, SimulatedNetwork.MessageFilter filter) {
        simulation.after(
                nanos,
                () -> {
                    if (active.getAsBoolean()) {
                        simulation.note(kind + " arrives again");
                        filter.repair();
                    }
                });
    }
}
