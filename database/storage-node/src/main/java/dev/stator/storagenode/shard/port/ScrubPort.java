package dev.stator.storagenode.shard.port;

import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the process provides to the scrub of a shard, under the rules of {@link ShardPort}. */
public interface ScrubPort {
    ScrubLimits limits();

    /**
     * Opens a view that has exactly the batches that the shard has given so far. Its scans also
     * check the files of the rows that they read, past any cache.
     */
    void viewAfterBatches(Consumer<SnapshotView> then);

    /**
     * Makes rows durable outside the store, before they are repaired.
     *
     * @param rows as the replica had them at the LSN; a delete stands for a row that it lacked
     * @param kept gets false if there is no space for them, or the disk fails
     */
    void keepEvidence(GroupId group, long lsn, List<StoreWrite> rows, Consumer<Boolean> kept);

    /** Returns empty if the process can have no archive. */
    Optional<ArchiveCopy> archive();

    /** Reports the first finding of its kind and replica in a pass that this shard leads. */
    void found(GroupId group, ScrubFinding finding);
}
