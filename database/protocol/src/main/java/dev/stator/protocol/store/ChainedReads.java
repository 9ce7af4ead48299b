package dev.stator.protocol.store;

import org.jspecify.annotations.Nullable;

/**
 * Reads of one table or index, each of which may depend on those before: first ranges, then single
 * keys. One reader's thread makes them all, and each sees the store as it is then.
 */
public interface ChainedReads {
    /** Returns the range in which all reads lie. */
    StoreRange range();

    /** Returns the next range to scan in ascending order, or null after the last one. */
    @Nullable StoreRange nextScan();

    /** Takes a row of a scan, and returns whether that scan is to go on. */
    boolean scanned(byte[] key, byte[] value);

    /** Returns the next key to get, or null after the last one. */
    byte @Nullable [] nextGet();

    /** Takes the row of a get that has found one. */
    void got(byte[] key, byte[] value);

    /** Ends the reads, and returns the bytes of heap that their result holds. */
    long finish();
}
