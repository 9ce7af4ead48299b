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
 * caller's thread then blocks for the time that the call took. A write without an answer has taken
 * effect, takes effect later, or never does.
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
        public static final Conditions HEALTHY = new Conditions(5_000_000, 0, Set.of());
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final Map<String, SimulatedLocation> locations = new TreeMap<>();
    private final NavigableMap<String, byte[]> bucket = new TreeMap<>();
    private Conditions conditions = Conditions.HEALTHY;
    private final Set<UploadedEntry> uploaded = new HashSet<>();
    private long calls;

    public SimulatedObjectStore(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.split();
    }

    public void setConditions(Conditions changed) {
        conditions = changed;
    }

    /** Returns a location for archives, which is empty at first. */
    public SimulatedLocation location(String name) {
        return locations.computeIfAbsent(name, _ -> new SimulatedLocation(simulation, random));
    }

    /** Exchanges the names of two locations, for the processes that start from now on. */
    public void swap(String one, String other) {
        SimulatedLocation first = location(one);
        locations.put(one, location(other));
        locations.put(other, first);
    }

    /** Returns the objects of exports and imports, by key. */
    public NavigableMap<String, byte[]> bucket() {
        return bucket;
    }

    /** Returns how many calls the nodes have made. */
    public long calls() {
        return calls;
    }

    StoreClient connect(NodeId node) {
        return new StoreClient(node);
    }

    /** The connection of one thread of a node. */
    final class StoreClient {
        private final NodeId node;
        private long spentNanos;

        private StoreClient(NodeId node) {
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

        ObjectStore at(String location) {
            return new LocationStore(this, location(location));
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
                            uploaded.add(
                                    new UploadedEntry(name.cluster(), entry.group(), entry.lsn()));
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

    private record UploadedEntry(String cluster, GroupId group, long lsn) {}

    private record LocationStore(StoreClient client, SimulatedLocation location)
            implements ObjectStore {
        private void call(Runnable effect) throws IOException {
            if (location.isMissing()) {
                throw new MissingLocationException(
                        "the bucket does not exist", new IOException("404"));
            }
            client.call(effect);
        }

        @Override
        public boolean create(String name, byte[] bytes) throws IOException {
            call(() -> location.create(name, bytes));
            client.uploads(name, bytes);
            return location.create(name, bytes);
        }

        @Override
        public byte[] read(String name) throws IOException {
            call(() -> {});
            return location.answer(name, location.contents().read(name));
        }

        @Override
        public byte[] read(String name, long offset, int length) throws IOException {
            call(() -> {});
            return location.answer(name, location.contents().read(name, offset, length));
        }

        @Override
        public List<Listed> list(String prefix, String after, int limit) throws IOException {
            call(() -> {});
            return location.contents().list(prefix, after, limit);
        }

        @Override
        public void delete(String name) throws IOException {
            call(() -> location.delete(name));
            location.delete(name);
        }
    }
}
