package dev.stator.tools.load;

import java.util.random.RandomGenerator;

/** Makes the requests of one thread, one after the other, each in the place of the one before. */
public abstract sealed class RequestSource permits RequestMix, Batches {
    /** Items of a collection. */
    static final int COLLECTION_SIZE = 10;

    /** Whether there is a next request. */
    abstract boolean hasNext();

    /** Makes the next request, which the accessors tell of. */
    abstract void next();

    abstract Operation operation();

    abstract long key();

    abstract byte[] body();

    abstract int bodyLength();

    /** Hears that the request with that key was answered rightly. */
    void succeeded(long key) {}

    /** Requests of a workload without end. */
    public static RequestSource of(
            Workload workload, TableSpec tables, KeySpace space, RandomGenerator random) {
        return new RequestMix(workload, tables, space, random);
    }

    /**
     * The keys that a run uses.
     *
     * @param keys how many items there are
     */
    public record KeySpace(long keys, KeyChooser.Distribution distribution) {
        /** How many partition keys an operation finds. */
        long partitionKeys(boolean onCollections) {
            return onCollections ? Math.max(1, keys / COLLECTION_SIZE) : keys;
        }
    }
}
