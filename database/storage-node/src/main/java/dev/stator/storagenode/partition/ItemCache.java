package dev.stator.storagenode.partition;

import dev.stator.model.Bytes;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches the committed items of all partitions of a shard. It holds every item whose last write the
 * store has not applied yet and, up to a size, recently written or read ones.
 *
 * <p>The invariant is that the store has the last write of every item that is not cached. The
 * absence of an item is cached like any other value.
 *
 * <p>Eviction is FIFO with a second chance for items that were used. So a read changes no
 * reference, a write changes one, and neither creates a long-lived object, which is cheapest for
 * the garbage collector.
 *
 * <p>A full cache admits few new items. A written item that is not admitted is evicted as soon as
 * the store has it, unless it was used meanwhile.
 *
 * <p>Only the shard's thread uses this class. The order of evictions is deterministic.
 */
public final class ItemCache {
    /** What an item takes besides its key and value: objects, references, the arrays' headers. */
    private static final int OVERHEAD_BYTES = 144;

    /** The most second chances per eviction. It bounds the search when all items were used. */
    private static final int SECOND_CHANCES_MAX = 32;

    /**
     * A full cache admits one in this many items. An item that is used often soon gets in, and a
     * large table does not replace the whole cache between two young collections, which would copy
     * it. The number is prime, so that a client which cycles through a few items does not always
     * get the same one admitted.
     */
    static final int ADMITTED_EVERY = 11;

    /** The cache is full if its free space is below its size limit divided by this number. */
    private static final int FULL_MARGIN_PART = 16;

    private final long bytesMax;
    private final Map<Bytes, Image> images = new HashMap<>();

    /** The admitted items, in the order of their admission or last second chance. */
    private final Queue<Image> byAge = new ArrayDeque<>();

    /**
     * The items that were not admitted, oldest first. They share their values with the store's
     * batches.
     */
    private final Queue<Image> unadmitted = new ArrayDeque<>();

    /** The arrays of the values. These are the only references that a write changes. */
    final ArraySlots arrays = new ArraySlots();

    /** The memory of the admitted items. */
    private long bytes;

    private long offeredWhileFull;

    /** The partitions whose items the next cleanup evicts. It is never iterated. */
    private final Set<Owner> closedOwners = new HashSet<>();

    /** The partition that an image belongs to. */
    interface Owner {
        /** Returns the LSN up to which the store has applied the log. */
        long appliedLsn();
    }

    /** An item's last committed image, replaced in place. */
    final class Image {
        private final Bytes key;
        private Owner owner;

        /**
         * The LSN of the entry that wrote the image, or the LSN at which it was read from the
         * store.
         */
        private long lsn;

        /**
         * The slot of the value's array; empty if the item does not exist. The array holds little
         * else, so its whole length is counted.
         */
        private final int slot = arrays.allocate();

        private int from;
        private int length;

        /**
         * The image's memory. Reading the array's length instead would miss the processor's cache.
         */
        private int bytes;

        private boolean used;
        private boolean admitted;

        private Image(Bytes key, Owner owner) {
            this.key = key;
            this.owner = owner;
        }

        /** Returns the value in its stored form, or null if the item does not exist. */
        @Nullable StoreValue value() {
            byte[] array = arrays.get(slot);
            return array == null ? null : new StoreValue(array, from, length);
        }

        private boolean inStore() {
            return lsn <= owner.appliedLsn();
        }

        private void set(long newLsn, @Nullable StoreValue value) {
            lsn = newLsn;
            bytes = OVERHEAD_BYTES + key.size() + (value == null ? 0 : value.array().length);
            arrays.set(slot, value == null ? null : value.array());
            from = value == null ? 0 : value.from();
            length = value == null ? 0 : value.length();
        }
    }

    /**
     * @param bytesMax the most heap for items that the store has too
     */
    public ItemCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Returns an item's last committed image, valid until the next call, or null if it is not
     * cached. A child of a split does not see the images of its parent.
     */
    @Nullable Image find(Owner owner, Bytes key) {
        Image image = images.get(key);
        if (image == null || !image.owner.equals(owner)) {
            return null;
        }
        image.used = true;
        return image;
    }

    /** Caches a write of a committed entry that is on its way to the store. */
    void committed(Owner owner, long lsn, StoreWrite write) {
        Bytes key = Bytes.wrap(write.key());
        Image known = images.get(key);
        put(known == null ? add(key, owner, admits()) : use(known, owner), lsn, valueOf(write));
    }

    private static @Nullable StoreValue valueOf(StoreWrite write) {
        return switch (write) {
            case StoreWrite.Put(byte[] _, StoreValue value) -> value;
            case StoreWrite.Delete(byte[] _) -> null;
        };
    }

    /** Offers a value that was read from the store at this LSN. */
    void loaded(Owner owner, long lsn, Bytes key, @Nullable StoreValue value) {
        if (!admits()) {
            return;
        }
        Image known = images.get(key);
        if (known == null
                // Otherwise the image is a child's, and this is a late read by its parent.
                || known.inStore()) {
            put(known == null ? add(key, owner, true) : use(known, owner), lsn, value);
            evict();
        }
    }

    private boolean admits() {
        boolean isFull = bytes > bytesMax - bytesMax / FULL_MARGIN_PART;
        return !isFull || ++offeredWhileFull % ADMITTED_EVERY == 0;
    }

    private Image add(Bytes key, Owner owner, boolean admitted) {
        Image image = new Image(key, owner);
        images.put(key, image);
        if (admitted) {
            admit(image);
        } else {
            unadmitted.add(image);
        }
        return image;
    }

    private void admit(Image image) {
        image.admitted = true;
        bytes += image.bytes;
        byAge.add(image);
    }

    private static Image use(Image image, Owner owner) {
        image.used = true;
        if (!image.owner.equals(owner)) {
            image.owner = owner;
        }
        return image;
    }

    private void put(Image image, long lsn, @Nullable StoreValue value) {
        int before = image.bytes;
        image.set(lsn, value);
        bytes += image.admitted ? image.bytes - before : 0;
    }

    /** Evicts items until the rest fits, or until the next one is not in the store yet. */
    void evict() {
        evictUnadmitted();
        int chances = SECOND_CHANCES_MAX;
        while (bytes > bytesMax) {
            Image oldest = byAge.peek();
            if (oldest == null) {
                return;
            }
            if (oldest.used && chances > 0) {
                chances--;
                oldest.used = false;
                byAge.add(byAge.remove());
            } else if (oldest.inStore()) {
                chances = SECOND_CHANCES_MAX;
                byAge.remove();
                removed(oldest);
            } else {
                return;
            }
        }
    }

    private void evictUnadmitted() {
        for (Image next = unadmitted.peek(); next != null; next = unadmitted.peek()) {
            if (next.used) {
                admit(next);
            } else if (next.inStore()) {
                removed(next);
            } else {
                return;
            }
            unadmitted.remove();
        }
    }

    private void removed(Image image) {
        images.remove(image.key);
        bytes -= image.admitted ? image.bytes : 0;
        arrays.free(image.slot);
    }

    /** Evicts at once those items of a partition that the store has. */
    void evictStored(Owner owner) {
        removeIf(image -> image.owner.equals(owner) && image.inStore());
    }

    /**
     * Makes the next {@link #cleanUp} evict all items of a partition, even those that the store
     * lacks.
     */
    void evictLater(Owner owner) {
        closedOwners.add(owner);
    }

    /**
     * Evicts the items of all closed partitions in one pass, because a deleted table may have
     * thousands of partitions.
     */
    public void cleanUp() {
        if (closedOwners.isEmpty()) {
            return;
        }
        removeIf(image -> closedOwners.contains(image.owner));
        closedOwners.clear();
    }

    private void removeIf(Predicate<Image> isGone) {
        Predicate<Image> removes =
                image -> {
                    boolean gone = isGone.test(image);
                    if (gone) {
                        removed(image);
                    }
                    return gone;
                };
        byAge.removeIf(removes);
        unadmitted.removeIf(removes);
    }
}
