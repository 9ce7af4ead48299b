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
 * group where to go on. Only {@linkplain #ingest ingested} rows stand outside that order. May be
 * called from any thread; the writes of one group come from one owner, in the order of its log.
 */
public interface PartitionStore extends StoreReader, AutoCloseable {

    /**
     * Applies batches in their order, all of them or none, together with their positions. Visible
     * to readers when this returns.
     *
     * @throws StoreFullException where the disk has no room; so do flushes and ingestions
     * @throws StoreException where the storage engine fails; the store is then of no use any more
     */
    void write(List<StoreBatch> batches) throws IOException;

    /**
     * The value of a key, if that can be told without reading from the disk: by a thread that must
     * not wait for one.
     */
    MemoryRead getFromMemory(byte[] key) throws IOException;

    /** What memory tells of a key. */
    sealed interface MemoryRead {
        /** This is its value; null where it has none. */
        record Known(byte @Nullable [] value) implements MemoryRead {}

        /** Only the disk can tell. */
        record OnDisk() implements MemoryRead {}
    }

    /** Empty for a store that has no files, or cannot tell at the moment. Never waits. */
    default Optional<StoreStatus> status() {
        return Optional.empty();
    }

    /**
     * Tells the store how much its compactions may write, and lets it give back the space of groups
     * that were removed. To be called several times a second, by one thread; it waits for no work.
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

    /** The store as it is now, to read from. */
    StoreView view();

    /**
     * The position of every group: after opening, the durable ones; later, what was written last.
     */
    SortedMap<Long, StorePosition> appliedPositions();

    /**
     * Makes durable everything written before the call, and returns the positions that are durable
     * now. Takes as long as writing the content of memory takes; meant for a thread of its own.
     */
    SortedMap<Long, StorePosition> flush() throws IOException;

    /** Begins a file; nothing is written yet. */
    StoreFile newFile();

    /**
     * Adds the rows of a finished file of this store, behind all writes so far, and uses the file
     * up. They are durable at once, also where a crash loses writes that came before them.
     *
     * @throws StoreException as {@link #write} does
     */
    void ingest(StoreFile file) throws IOException;

    /** The keys that are known to be unreadable, until a range delete covers them. Never waits. */
    default StoreRanges damage() {
        return StoreRanges.NONE;
    }

    /** No replica has these damaged keys: from now on the store is taken to have no rows there. */
    default void forget(StoreRanges damage) throws IOException {}

    /** Whether a damaged file was met, and {@link #damage} may lack its keys. Never waits. */
    default boolean isBeingSalvaged() {
        return false;
    }

    /** The store is about to be closed: writes and flushes fail rather than wait for a salvage. */
    default void stopSalvage() {}

    /** Whether damaged files were set aside, and are still kept. */
    default boolean wasReplaced() {
        return false;
    }

    /** Every replica has its items, durably: unless there is damage, the files set aside can go. */
    default void onAllReplicasIntact() throws IOException {}

    /**
     * Flushes and closes. Waits for reads under way and for open views.
     *
     * @throws StoreException where views stay open for longer than {@link #CLOSE_MILLIS_MAX}
     */
    @Override
    void close() throws IOException;

    long CLOSE_MILLIS_MAX = 10_000;
}
