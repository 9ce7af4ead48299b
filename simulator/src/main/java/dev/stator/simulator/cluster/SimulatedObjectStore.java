package dev.stator.simulator.cluster;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.MissingLocationException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.ObjectStore.Listed;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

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
    private final Map<String, SimulatedPlace> places = new TreeMap<>();
    private final NavigableMap<String, byte[]> bucket = new TreeMap<>();
    private Conditions conditions = Conditions.CALM;
    private final Set<Uploaded> uploaded = new HashSet<>();
    private long calls;

    public SimulatedObjectStore(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.split();
    }

    public void setConditions(Conditions changed) {
        conditions = changed;
    }

    /** Returns a place for archives, which is empty at first. */
    public SimulatedPlace place(String name) {
        return places.computeIfAbsent(name, _ -> new SimulatedPlace(simulation, random));
    }

    /** Exchanges the names of two places, for the processes that start from now on. */
    public void swap(String one, String other) {
        SimulatedPlace first = place(one);
        places.put(one, place(other));
        places.put(other, first);
    }

    /** Returns the objects of exports and imports, by key. */
    public NavigableMap<String, byte[]> bucket() {
        return bucket;
    }

    /** Returns how many calls the nodes have made. */
    public long calls() {
        return calls;
    }

    Client connect(NodeId node) {
        return new Client(node);
    }

    /** The connection of one thread of a node. */
    final class Client {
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
        void call(Runnable effect) throws IOException {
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

        void uploads(String name, byte[] bytes) {
            LogObjectName.parse(name).ifPresent(log -> count(log, bytes));
        }

        ObjectStore at(String place) {
            return new Access(this, place(place));
        }
    }

    /** Counts the entries with changes in a log object. */
    private void count(LogObjectName name, byte[] bytes) {
        try {
            LogObjectReader reader = new LogObjectReader(name, bytes, BlockSeal.PLAIN);
            for (ArchiveRecord next = reader.next(); next != null; next = reader.next()) {
                if (next instanceof ArchiveRecord.EntriesDigest) {
                    simulation.happened(RareEvent.DIGEST_UPLOADED);
                } else if (next instanceof ArchiveRecord.Entry entry
                        && !entry.versions().isEmpty()) {
                    boolean isFirst =
                            uploaded.add(new Uploaded(name.cluster(), entry.group(), entry.lsn()));
                    simulation.happened(
                            isFirst ? RareEvent.ENTRY_UPLOADED : RareEvent.ENTRY_UPLOADED_AGAIN);
                }
            }
        } catch (WrongKeyException _) {
            // Encrypted archives are not counted.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Uploaded(String cluster, GroupId group, long lsn) {}

    private record Access(Client client, SimulatedPlace place) implements ObjectStore {
        private void call(Runnable effect) throws IOException {
            if (place.isMissing()) {
                throw new MissingLocationException(
                        "the bucket does not exist", new IOException("404"));
            }
            client.call(effect);
        }

        @Override
        public boolean create(String name, byte[] bytes) throws IOException {
            call(() -> place.create(name, bytes));
            client.uploads(name, bytes);
            return place.create(name, bytes);
        }

        @Override
        public byte[] read(String name) throws IOException {
            call(() -> {});
            return place.answer(name, place.contents().read(name));
        }

        @Override
        public byte[] read(String name, long offset, int length) throws IOException {
            call(() -> {});
            return place.answer(name, place.contents().read(name, offset, length));
        }

        @Override
        public List<Listed> list(String prefix, String after, int limit) throws IOException {
            call(() -> {});
            return place.contents().list(prefix, after, limit);
        }

        @Override
        public void delete(String name) throws IOException {
            call(() -> place.delete(name));
            place.delete(name);
        }
    }
}
