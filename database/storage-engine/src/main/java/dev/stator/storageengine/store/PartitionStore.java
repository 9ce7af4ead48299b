package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The store of a node, shared by all replicas on it: the items of all their partitions, ordered by
 * key, and for each replication group the position of its log up to which it is applied.
 *
 * <p>It has no log of its own: a write is lost in a crash until a flush contains it, and is then
 * applied again from the replicated log. What a crash leaves is always the result of a prefix of
 * the writes, items and positions together, so the positions found at the next opening tell each
 * group where to continue. Only {@linkplain #ingest ingested} rows stand outside that order. May be
 * called from any thread; the writes of one group come from one owner, in the order of its log.
 */
public interface PartitionStore extends StoreReader, AutoCloseable {

    /**
     * Applies batches in their order, all of them or none, together with their positions. Visible
     * to readers when this returns.
     *
     * @throws StoreFullException if the disk has no space; so do flushes and ingestions
     * @throws StoreException if the storage engine fails; the store is then of no use any more
     */
    void write(List<StoreBatch> batches) throws IOException;

    /** Returns a key's value if that needs no disk read. It is for threads that must not block. */
    MemoryRead getFromMemory(byte[] key) throws IOException;

    /** The result of a read from memory. */
    sealed interface MemoryRead {
        /** The key's value, or null if it has none. */
        record Known(byte @Nullable [] value) implements MemoryRead {}

        /** The read needs the disk. */
        record OnDisk() implements MemoryRead {}
    }

    /**
     * Returns the store's metrics; empty if it has no files, or cannot report them now. Never
     * waits.
     */
    default Optional<StoreStatus> status() {
        return Optional.empty();
    }

    /**
     * Sets how much compactions may write, and lets the store reclaim the space of removed groups.
     * One thread calls it several times a second. It does not wait for that work.
     */
    default StoreSpace fitInto(long compactionBytesMax) throws IOException {
        return StoreSpace.NONE;
    }

    /**
     * Reads the files that hold a range for their checksums, past the block cache.
     *
     * @throws CorruptStoreException as a scan that meets the damage does
     */
    default void checkFiles(StoreRange range) throws IOException {}

    /** Reads the files that hold the positions in the same way. */
    default void checkFilesOfPositions() throws IOException {}

    /** Returns a consistent view of the store's current state. */
    StoreView view();

    /**
     * Returns the position of every group: after opening, the durable ones; later, what was written
     * last.
     */
    SortedMap<Long, StorePosition> appliedPositions();

    /**
     * Makes durable everything written before the call, and returns the positions that are durable
     * now. Takes as long as writing the memtables; meant for a thread of its own.
     */
    SortedMap<Long, StorePosition> flush() throws IOException;

    /** Begins a file; nothing is written yet. */
    StoreFile newFile();

    /**
     * Adds the rows of a finished file of this store, after all writes so far, and consumes the
     * file. They are durable at once, even if a crash loses writes that came before them.
     *
     * @throws StoreException as {@link #write} does
     */
    void ingest(StoreFile file) throws IOException;

    /**
     * Returns the keys that are known to be unreadable, until a range delete covers them. Never
     * waits.
     */
    default StoreRanges damage() {
        return StoreRanges.NONE;
    }

    /** Forgets damaged ranges that belong to no replica. They count as empty from now on. */
    default void forget(StoreRanges damage) throws IOException {}

    /**
     * Returns whether a damaged file was met, and {@link #damage} may lack its keys. Never waits.
     */
    default boolean isBeingSalvaged() {
        return false;
    }

    /** Prepares for closing: writes and flushes fail from now on rather than wait for a salvage. */
    default void stopSalvage() {}

    /** Returns whether damaged files were set aside, and are still kept. */
    default boolean wasReplaced() {
        return false;
    }

    /**
     * Reports that every replica has its items durably. Unless there is damage, the files that were
     * set aside are deleted.
     */
    default void onAllReplicasIntact() throws IOException {}

    /**
     * Flushes and closes. Waits for reads in flight and for open views.
     *
     * @throws StoreException if views stay open for longer than {@link #CLOSE_MILLIS_MAX}
     */
    @Override
    void close() throws IOException;

    long CLOSE_MILLIS_MAX = 10_000;
}
