package dev.stator.storagenode.partition;

import dev.stator.model.Bytes;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads single items as of the last committed entry, whether or not the store has applied it. An
 * item comes from the shard's {@link ItemCache}, or else from the store.
 *
 * <p>A value from the store is cached only if no entry was committed during the read. Otherwise a
 * newer value might have been cached and evicted meanwhile.
 */
final class CommittedItems implements ItemCache.Owner {
    private final ItemCache cache;
    private final PartitionHost host;
    private long committedLsn;
    private long appliedLsn;
    private boolean closed;

    /** While positive, the store may show wrong rows until it has applied this LSN. */
    private long repairedAtLsn;

    /** Rises when the store has repaired rows. A read that began before is not cached. */
    private int repairCount;

    CommittedItems(ItemCache cache, PartitionHost host, long appliedLsn) {
        this.cache = cache;
        this.host = host;
        this.committedLsn = appliedLsn;
        this.appliedLsn = appliedLsn;
    }

    /**
     * Reads one item, as it is at the call or later; null if there is none. The completion comes
     * from within the call where the item is in memory.
     */
    void read(byte[] key, Consumer<@Nullable StoreValue> then, Runnable damaged) {
        ItemCache.Image image = cached(key);
        if (image == null) {
            readStore(key, then, damaged);
        } else {
            then.accept(image.value());
        }
    }

    /**
     * Returns the cached image, which is valid until the next call. After null, the store has the
     * item's last write.
     */
    ItemCache.@Nullable Image cached(byte[] key) {
        return cache.find(this, Bytes.wrap(key));
    }

    /** Reads an item that is not in the cache. */
    void readStore(byte[] key, Consumer<@Nullable StoreValue> then, Runnable damaged) {
        long lsn = committedLsn;
        int repairCountBefore = repairCount;
        host.read(
                key,
                bytes -> {
                    StoreValue value = bytes == null ? null : StoreValue.of(bytes);
                    if (lsn == committedLsn
                            && !closed
                            && repairedAtLsn == 0
                            && repairCount == repairCountBefore) {
                        cache.loaded(this, lsn, Bytes.wrap(key), value);
                    }
                    then.accept(value);
                },
                damaged);
    }

    void committed(long lsn, List<StoreWrite> writes) {
        committedLsn = lsn;
        for (int i = 0; i < writes.size(); i++) {
            cache.committed(this, lsn, writes.get(i));
        }
    }

    void applied(long lsn) {
        appliedLsn = lsn;
        if (repairedAtLsn > 0 && lsn >= repairedAtLsn) {
            repairedAtLsn = 0;
            repairCount++;
            cache.evictStored(this);
        }
        cache.evict();
    }

    /**
     * Notes that the store was given a batch that replaces wrong rows. That batch has no LSN of its
     * own, so the cache is cleared when the store reports the next entry. A new leader serves only
     * after that. Dropped tombstones leave the cache in the same way.
     */
    void invalidate() {
        repairedAtLsn = committedLsn + 1;
    }

    @Override
    public long appliedLsn() {
        return appliedLsn;
    }

    long committedLsn() {
        return committedLsn;
    }

    /** Returns the LSN with which the store has all that is committed or repaired so far. */
    long trustedLsn() {
        return Math.max(committedLsn, repairedAtLsn);
    }

    boolean allApplied() {
        return appliedLsn == committedLsn;
    }

    /**
     * Drops the cached items and caches no more, because the replica's rows may now be replaced.
     */
    void close() {
        closed = true;
        cache.evictLater(this);
    }
}
