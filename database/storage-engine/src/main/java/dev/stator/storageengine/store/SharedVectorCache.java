package dev.stator.storageengine.store;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.vector.VectorBlock;
import dev.stator.storagenode.vector.VectorCache;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The vector cache of a process. A full cache evicts only blocks that have been idle for a while:
 * each search reads all of its blocks, so evicting the least recently used would leave no hit at
 * all.
 *
 * <p>Blocks keep their entries only in memory that no block needs, and in half of the capacity at
 * most.
 */
public final class SharedVectorCache implements VectorCache {
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * One page of a search builds blocks of at most the capacity divided by this number. It builds
     * none if less than half of that is free.
     */
    private static final int PAGE_DIVISOR = 20;

    private record LastUse(Object owner, long atNanos) {}

    private static final class CachedBlocks {
        /** Each owner's blocks, by their first keys. The outer map is never iterated. */
        private final Map<Object, NavigableMap<byte[], VectorBlock>> byOwner = new HashMap<>();

        /** The blocks, with the least recently used first. */
        private final SequencedMap<VectorBlock, LastUse> uses = new LinkedHashMap<>();

        /** The blocks that have their entries, with the oldest first. */
        private final SequencedSet<VectorBlock> withEntries = new LinkedHashSet<>();

        private long bytes;
        private long entryBytes;

        void dropEntries(VectorBlock block) {
            if (withEntries.remove(block)) {
                entryBytes -= block.storedBytes();
                block.dropStored();
            }
        }

        void remove(VectorBlock block) {
            dropEntries(block);
            Object owner = Objects.requireNonNull(uses.remove(block)).owner();
            NavigableMap<byte[], VectorBlock> own = Objects.requireNonNull(byOwner.get(owner));
            own.remove(block.range().from());
            if (own.isEmpty()) {
                byOwner.remove(owner);
            }
            bytes -= block.memoryBytes();
        }
    }

    private final long capacityBytes;
    private final LongSupplier clock;
    private Supplier<@Nullable CachedBlocks> held = () -> null;

    /** Returns a cache that the garbage collector empties before the heap runs out. */
    public static SharedVectorCache soft(long capacityBytes) {
        return new SharedVectorCache(capacityBytes, System::nanoTime);
    }

    /** Returns a cache whose content follows from its calls and its clock alone. */
    public static SharedVectorCache deterministic(long capacityBytes, LongSupplier nanos) {
        SharedVectorCache cache = new SharedVectorCache(capacityBytes, nanos);
        CachedBlocks content = new CachedBlocks();
        cache.held = () -> content;
        return cache;
    }

    private SharedVectorCache(long capacityBytes, LongSupplier clock) {
        this.capacityBytes = capacityBytes;
        this.clock = clock;
    }

    private CachedBlocks content() {
        CachedBlocks content = held.get();
        if (content == null) {
            content = new CachedBlocks();
            held = new SoftReference<>(content)::get;
        }
        return content;
    }

    @Override
    public synchronized List<VectorBlock> find(
            Object owner, StoreRange range, PartitionRequest.PageBounds page) {
        CachedBlocks content = content();
        NavigableMap<byte[], VectorBlock> own = content.byOwner.get(owner);
        if (own == null) {
            return List.of();
        }
        List<VectorBlock> found = new ArrayList<>();
        LastUse use = new LastUse(owner, clock.getAsLong());
        long entries = 0;
        long bytes = 0;
        for (VectorBlock block : own.tailMap(range.from()).values()) {
            if (!range.contains(block.range()) || page.areReachedBy(entries, bytes)) {
                break;
            }
            found.add(block);
            content.uses.putLast(block, use);
            entries += block.entryCount();
            bytes += block.entryBytes();
        }
        return found;
    }

    @Override
    public synchronized long availableBytes() {
        long wanted = capacityBytes / PAGE_DIVISOR;
        long free = evictIdle(content(), wanted);
        return free < wanted / 2 ? 0 : Math.min(free, wanted);
    }

    /** Evicts idle blocks until this many bytes are free, and returns how many are. */
    private long evictIdle(CachedBlocks content, long wantedBytes) {
        while (capacityBytes - content.bytes < wantedBytes
                && !content.uses.isEmpty()
                && clock.getAsLong() - content.uses.firstEntry().getValue().atNanos()
                        >= IDLE_NANOS) {
            content.remove(content.uses.firstEntry().getKey());
        }
        return capacityBytes - content.bytes;
    }

    @Override
    public synchronized void keep(Object owner, VectorBlock block) {
        CachedBlocks content = content();
        drop(owner, block.range());
        if (evictIdle(content, block.memoryBytes()) >= block.memoryBytes()) {
            content.byOwner
                    .computeIfAbsent(owner, _ -> new TreeMap<>(Arrays::compareUnsigned))
                    .put(block.range().from(), block);
            content.uses.put(block, new LastUse(owner, clock.getAsLong()));
            content.bytes += block.memoryBytes();
            content.withEntries.add(block);
            content.entryBytes += block.storedBytes();
            while (content.entryBytes
                    > Math.min(capacityBytes / 2, capacityBytes - content.bytes)) {
                content.dropEntries(content.withEntries.getFirst());
            }
        }
    }

    @Override
    public synchronized void drop(Object owner, StoreRange range) {
        CachedBlocks content = content();
        NavigableMap<byte[], VectorBlock> own = content.byOwner.get(owner);
        if (own == null) {
            return;
        }
        Map.Entry<byte[], VectorBlock> last;
        while ((last = own.lowerEntry(range.to())) != null
                && last.getValue().range().intersects(range)) {
            content.remove(last.getValue());
        }
    }
}
