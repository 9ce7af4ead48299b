package dev.stator.tools.load;

import java.util.random.RandomGenerator;

/** Generates the requests of one thread. Each overwrites the previous one in the same buffer. */
public abstract sealed class RequestSource permits RequestMix, Batches {
    /** The number of items in an item collection. */
    static final int COLLECTION_SIZE = 10;

    /** Whether there is a next request. */
    abstract boolean hasNext();

    /** Generates the next request, which the accessors then describe. */
    abstract void next();

    abstract Operation operation();

    abstract long key();

    abstract byte[] body();

    abstract int bodyLength();

    /** Is called when the request with that key got a correct response. */
    void succeeded(long key) {}

    /** Returns an endless source of a workload's requests. */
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
        /** Returns the number of distinct partition keys. */
        long partitionKeys(boolean onCollections) {
            return onCollections ? Math.max(1, keys / COLLECTION_SIZE) : keys;
        }
    }
}
