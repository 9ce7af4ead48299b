package dev.stator.simulator.plant;

import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Planted bugs of time to live. All replicas apply them alike, as if the leader had logged them.
 */
final class ExpiryBugs {
    private ExpiryBugs() {}

    /** Deletes a renewed item when the leader removes its old expiry time. */
    static final class DeletesRenewed implements ShardInterceptor {
        private final ShardAccess shardAccess;

        /** The table of each group that has written an item in this incarnation. */
        private final Map<Long, Long> tables = new HashMap<>();

        DeletesRenewed(ShardAccess shardAccess) {
            this.shardAccess = shardAccess;
        }

        @Override
        public StoreBatch stored(StoreBatch batch) {
            if (batch.appliedLsn() <= 0 || batch.writes().isEmpty()) {
                return batch;
            }
            StoreWrite first = batch.writes().getFirst();
            Long table = tables.get(batch.groupId());
            if (StoreKey.isItem(first.key())) {
                tables.put(batch.groupId(), ByteBuffer.wrap(first.key()).getLong());
            } else if (table != null
                    && first instanceof StoreWrite.Delete
                    && isTime(batch, first)) {
                byte[] item = StoreKey.of(table, StoreKey.keyOfExpiry(first.key()));
                if (shardAccess.read(item) != null) {
                    return with(batch, List.of(new StoreWrite.Delete(item), first));
                }
            }
            return batch;
        }
    }

    /** The search through items that are older than the setting keeps none of their times. */
    static final class ForgetsFound implements ShardInterceptor {
        @Override
        public StoreBatch stored(StoreBatch batch) {
            List<StoreWrite> writes = batch.writes();
            byte[] search = StoreKey.expirySearch(new GroupId(batch.groupId()));
            return batch.appliedLsn() > 0
                            && !writes.isEmpty()
                            && Arrays.equals(writes.getLast().key(), search)
                    ? with(batch, List.of(writes.getLast()))
                    : batch;
        }
    }

    /** A write that moves the time of an item leaves the old one in the order of expiry. */
    static final class KeepsOldTimes implements ShardInterceptor {
        @Override
        public StoreBatch stored(StoreBatch batch) {
            List<StoreWrite> writes = new ArrayList<>(batch.writes());
            if (!writes.isEmpty() && writes.getFirst() instanceof StoreWrite.Put) {
                writes.removeIf(
                        write -> write instanceof StoreWrite.Delete && isTime(batch, write));
            }
            return with(batch, writes);
        }
    }

    private static boolean isTime(StoreBatch batch, StoreWrite write) {
        StoreRange times = StoreKey.allExpiries(new GroupId(batch.groupId()));
        return Arrays.compareUnsigned(write.key(), times.from()) >= 0
                && Arrays.compareUnsigned(write.key(), times.to()) < 0;
    }

    private static StoreBatch with(StoreBatch batch, List<StoreWrite> writes) {
        return new StoreBatch(
                batch.groupId(),
                batch.appliedLsn(),
                batch.state(),
                writes,
                batch.rangeDeletes(),
                batch.logged(),
                batch.child(),
                batch.entryBytes());
    }
}
