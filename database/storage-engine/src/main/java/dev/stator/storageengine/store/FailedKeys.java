package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import java.util.List;

/**
 * The keys at which reads of a store have met damage, until a range delete covers them. They are in
 * memory only: after a restart the next read finds them again. Any thread may call.
 */
final class FailedKeys {
    /** The most keys that are recorded. Further ones are recorded once some are repaired. */
    private static final int KEYS_MAX = 256;

    private volatile StoreRanges keys = StoreRanges.NONE;

    synchronized void note(byte[] key) {
        if (keys.ranges().size() < KEYS_MAX) {
            keys = keys.with(StoreRange.of(key.clone()));
        }
    }

    /** Forgets the keys that the range deletes of written batches cover. */
    void written(List<StoreBatch> batches) {
        if (!keys.isEmpty()) {
            synchronized (this) {
                keys = UnreadableRanges.withoutDeleted(keys, batches);
            }
        }
    }

    synchronized void forget(StoreRanges gone) {
        keys = keys.without(gone);
    }

    StoreRanges with(UnreadableRanges unreadable) {
        return unreadable.keys().with(keys.ranges());
    }
}
