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
 * Items of all partitions of a shard as the log has left them: those that are committed and not yet
 * in the store, and beyond these, up to a number of bytes, those that were lately written or read.
 *
 * <p>What is not here is in the store: an item leaves only once the store has applied its last
 * write. That an item does not exist is remembered like any other value.
 *
 * <p>Items leave in the order in which they came, but one that was used since then gets a second
 * chance. So a use changes no reference, a write only one, and neither makes an object that lives
 * long: that is what a garbage collector takes least time for.
 *
 * <p>A full cache admits few new items. One that is written and not admitted only passes through:
 * it leaves as soon as the store has it, unless it was used meanwhile.
 *
 * <p>Single owner; pure. The order in which items leave follows from the calls alone.
 */
public final class ItemCache {
    /** What an item takes besides its key and value: objects, references, the arrays' headers. */
    private static final int OVERHEAD_BYTES = 144;

    /**
     * Given for each item that leaves: where all have been used, none of them costs a long walk.
     */
    private static final int SECOND_CHANCES_MAX = 32;

    /**
     * A full cache takes one of so many items. An item that is used often soon gets in, and a large
     * table does not replace the whole cache between two young collections, which would copy it. A
     * prime, so that clients that use a few items in turn do not meet it with the same one.
     */
    static final int ADMITTED_EVERY = 11;

    /** The cache is full if less than this part of it is free. */
    private static final int FULL_MARGIN_PART = 16;

    private final long bytesMax;
    private final Map<Bytes, Image> images = new HashMap<>();

    /** The admitted ones, in the order in which they came or got their last chance. */
    private final Queue<Image> byAge = new ArrayDeque<>();

    /**
     * The others, in the order in which they came. Their values are those of the store's batches.
     */
    private final Queue<Image> unadmitted = new ArrayDeque<>();

    /** What the values lie in: the only references that change with each write. */
    final ArraySlots arrays = new ArraySlots();

    /** What the admitted items take. */
    private long bytes;

    private long offeredWhileFull;

    /** Never iterated. */
    private final Set<Owner> closedOwners = new HashSet<>();

    /** The partition that an image belongs to. */
    interface Owner {
        /** Up to where the store holds the effects of the log. */
        long appliedLsn();
    }

    /** An item's last committed image, replaced in place. */
    final class Image {
        private final Bytes key;
        private Owner owner;

        /** Of the entry that made it, or one that the store had applied when it was read. */
        private long lsn;

        /**
         * Of what the value lies in, and little else does, so that its whole length is counted;
         * empty where there is no such item.
         */
        private final int slot = arrays.allocate();

        private int from;
        private int length;

        /** What it takes in all: to look at the array for that would be a wait for memory. */
        private int bytes;

        private boolean used;
        private boolean admitted;

        private Image(Bytes key, Owner owner) {
            this.key = key;
            this.owner = owner;
        }

        /** As in the store; null where there is no such item. */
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
     * @param bytesMax how much to remember, in bytes of heap, of what the store holds as well
     */
    public ItemCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * The last committed image of an item, until the next call; null where only the store knows.
     * What a partition remembers of keys that it has split off counts for nobody.
     */
    @Nullable Image find(Owner owner, Bytes key) {
        Image image = images.get(key);
        if (image == null || !image.owner.equals(owner)) {
            return null;
        }
        image.used = true;
        return image;
    }

    /** The entry of this LSN, committed and on its way to the store, changes an item. */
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

    /** The store, which has applied the log up to this LSN, was read. */
    void loaded(Owner owner, long lsn, Bytes key, @Nullable StoreValue value) {
        if (!admits()) {
            return;
        }
        Image known = images.get(key);
        if (known == null
                || known.inStore()) { // Else it is a child's, and this a late read of its parent.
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

    /**
     * Forgets what has not been used for longest, until the rest has room, or the next to go is
     * still on its way to the store.
     */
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

    /** Forgets at once those items of a partition that the store has. */
    void evictStored(Owner owner) {
        removeIf(image -> image.owner.equals(owner) && image.inStore());
    }

    /**
     * All of a partition is to go with the next {@link #cleanUp}, on its way to the store or not.
     */
    void evictLater(Owner owner) {
        closedOwners.add(owner);
    }

    /**
     * One walk for all partitions that have gone since the last one: a table may have thousands.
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
