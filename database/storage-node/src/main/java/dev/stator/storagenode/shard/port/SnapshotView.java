package dev.stator.storagenode.shard.port;

import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import java.util.function.Consumer;

/**
 * The store as it was when the view was opened, with positions that match its items. The caller
 * must close it.
 */
public interface SnapshotView {

    /** Returns how far the group's log was applied. */
    StorePosition position(GroupId group);

    /**
     * Reads values in key order; the collector is used by one other thread until {@code then} is
     * called.
     */
    void scan(ShardPort.StoreScan scan, Runnable then, Consumer<String> damaged);

    void close();
}
