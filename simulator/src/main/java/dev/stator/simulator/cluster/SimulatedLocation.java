package dev.stator.simulator.cluster;

import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The objects at one location (a value of the setting {@code archive}), and the faults of single
 * objects.
 */
public final class SimulatedLocation {
    /** What the store may answer to a read of an intact object. */
    public enum WrongAnswer {
        FLIPPED_BIT,
        NO_SUCH_KEY,
        SERVER_ERROR
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final MemoryObjectStore objects = new MemoryObjectStore();

    /** The intact bytes of lost and altered objects. What a node has deleted does not come back. */
    private final Map<String, byte[]> originals = new TreeMap<>();

    private final Map<String, WrongAnswer> alwaysWrong = new TreeMap<>();

    /** The objects that have had their single wrong answer. */
    private final Set<String> onceWrong = new TreeSet<>();

    private double wrongRate;
    private boolean isMissing;

    SimulatedLocation(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
    }

    /** Returns the objects themselves, for checkers. */
    public MemoryObjectStore contents() {
        return objects;
    }

    /** Returns the names of all objects. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        List<ObjectStore.Listed> page;
        do {
            page = objects.list("", names.isEmpty() ? "" : names.getLast(), ObjectStore.LIST_MAX);
            page.forEach(object -> names.add(object.name()));
        } while (page.size() == ObjectStore.LIST_MAX);
        return names;
    }

    /** While the location is missing, every call fails. */
    public void setMissing(boolean missing) {
        isMissing = missing;
    }

    boolean isMissing() {
        return isMissing;
    }

    /** From now on this share of reads gets a wrong answer, but no object more than one. */
    public void answerWronglyOnce(double rate) {
        wrongRate = rate;
    }

    /** Gives this answer to every read of an object, until {@link #repair}. */
    public void answerWrongly(String name, WrongAnswer answer) {
        simulation.note("the object store answers %s for %s".formatted(answer, name));
        alwaysWrong.put(name, answer);
    }

    public void lose(String name) {
        simulation.note("the object store loses " + name);
        simulation.happened(RareEvent.OBJECT_LOST);
        take(name);
    }

    /** Flips one bit of an object. */
    public void alter(String name) {
        simulation.note("the object store alters " + name);
        simulation.happened(RareEvent.OBJECT_ALTERED);
        objects.create(name, flipped(take(name)));
    }

    private byte[] take(String name) {
        try {
            byte[] bytes = objects.read(name);
            originals.putIfAbsent(name, bytes);
            objects.delete(name);
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] flipped(byte[] intact) {
        byte[] bytes = intact.clone();
        if (bytes.length > 0) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return bytes;
    }

    /** Restores the lost and altered objects, and ends the wrong answers. */
    public void repair() {
        originals.forEach((name, bytes) -> {
            simulation.note("the object store has " + name + " again");
            simulation.happened(RareEvent.OBJECT_BACK);
            objects.delete(name);
            objects.create(name, bytes);
        });
        originals.clear();
        alwaysWrong.clear();
        onceWrong.clear();
        wrongRate = 0;
    }

    boolean create(String name, byte[] bytes) {
        boolean isCreated = objects.create(name, bytes);
        if (isCreated) {
            originals.remove(name);
        }
        return isCreated;
    }

    void delete(String name) {
        originals.remove(name);
        objects.delete(name);
    }

    /** Returns what a reader gets for these bytes of an object. */
    byte[] answer(String name, byte[] bytes) throws IOException {
        WrongAnswer wrong = alwaysWrong.get(name);
        if (wrong == null
                && wrongRate > 0
                && random.nextDouble() < wrongRate
                && onceWrong.add(name)) {
            wrong = WrongAnswer.values()[random.nextInt(WrongAnswer.values().length)];
            simulation.note("the object store once answers %s for %s".formatted(wrong, name));
        }
        if (wrong == null) {
            return bytes;
        }
        simulation.happened(RareEvent.OBJECT_ANSWER_WRONG);
        return switch (wrong) {
            case FLIPPED_BIT -> flipped(bytes);
            case NO_SUCH_KEY -> throw new MissingObjectException(name);
            case SERVER_ERROR -> throw new IOException("503 for " + name);
        };
    }
}
