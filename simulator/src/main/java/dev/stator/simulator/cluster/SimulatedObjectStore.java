package dev.stator.simulator.cluster;

import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storage.archive.objects.MemoryObjectStore;
import dev.stator.storage.archive.objects.ObjectStore;
import dev.stator.storage.archive.objects.ObjectStore.Listed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The object store of a history, and its faults. A call takes effect within one event, and its
 * caller's thread then stands still for the time that the call took. A write without an answer has
 * taken effect, takes effect later, or never does.
 */
public final class SimulatedObjectStore {
    private static final long LATE_NANOS_MAX = 5_000_000_000L;

    /**
     * How the store behaves.
     *
     * @param callNanosMax how long a call may take
     * @param unansweredRate the share of calls that get no answer
     * @param cutOff the nodes that cannot reach it at all
     */
    public record Conditions(long callNanosMax, double unansweredRate, Set<NodeId> cutOff) {
        public static final Conditions CALM = new Conditions(5_000_000, 0, Set.of());
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private Conditions conditions = Conditions.CALM;
    private long calls;

    public SimulatedObjectStore(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.split();
    }

    public void setConditions(Conditions changed) {
        conditions = changed;
    }

    /** Returns the objects themselves, for checkers and faults. */
    public MemoryObjectStore contents() {
        return objects;
    }

    /** Returns the names of all objects. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        List<Listed> page;
        do {
            page = objects.list("", names.isEmpty() ? "" : names.getLast(), ObjectStore.LIST_MAX);
            page.forEach(object -> names.add(object.name()));
        } while (page.size() == ObjectStore.LIST_MAX);
        return names;
    }

    /** Returns how many calls the nodes have made. */
    public long calls() {
        return calls;
    }

    /** Flips one bit of an object. */
    public void alter(String name) {
        try {
            byte[] bytes = objects.read(name);
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            objects.delete(name);
            objects.create(name, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Client connect(NodeId node) {
        return new Client(node);
    }

    /** The connection of one thread of a node. */
    final class Client implements ObjectStore {
        private final NodeId node;
        private long spentNanos;

        private Client(NodeId node) {
            this.node = node;
        }

        /** Returns how long the calls have taken since it was last asked. */
        long takeSpentNanos() {
            long spent = spentNanos;
            spentNanos = 0;
            return spent;
        }

        /**
         * @param effect what the call changes, if it is done without an answer
         */
        private void call(Runnable effect) throws IOException {
            calls++;
            spentNanos += random.nextLong(conditions.callNanosMax());
            if (conditions.cutOff().contains(node)) {
                simulation.happened(RareEvent.OBJECT_STORE_AWAY);
                throw new IOException("the object store is away");
            }
            if (random.nextDouble() < conditions.unansweredRate()) {
                simulation.happened(RareEvent.OBJECT_STORE_ANSWER_LOST);
                switch (random.nextInt(3)) {
                    case 0 -> effect.run();
                    case 1 -> simulation.after(random.nextLong(LATE_NANOS_MAX), effect);
                    default -> {}
                }
                throw new IOException("the object store does not answer");
            }
        }

        @Override
        public boolean create(String name, byte[] bytes) throws IOException {
            call(() -> objects.create(name, bytes));
            return objects.create(name, bytes);
        }

        @Override
        public byte[] read(String name) throws IOException {
            call(() -> {});
            return objects.read(name);
        }

        @Override
        public byte[] read(String name, long offset, int length) throws IOException {
            call(() -> {});
            return objects.read(name, offset, length);
        }

        @Override
        public List<Listed> list(String prefix, String after, int limit) throws IOException {
            call(() -> {});
            return objects.list(prefix, after, limit);
        }

        @Override
        public void delete(String name) throws IOException {
            call(() -> objects.delete(name));
            objects.delete(name);
        }
    }
}
