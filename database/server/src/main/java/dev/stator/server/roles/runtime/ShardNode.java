package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.server.network.transport.Transport;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storagenode.vector.VectorCache;
import java.util.Optional;
import java.util.concurrent.Executor;

/** What a shard shares with the rest of its node. */
public interface ShardNode extends Transport {
    RecordLog log();

    StoreLoop storeLoop();

    PartitionStore store();

    ChangeLog changes();

    Backlog backlog();

    /** Where reads of the store are made. */
    StoreReaders readers();

    VectorCache vectors();

    /** Where snapshots are read and written, so that no read of a client waits for them. */
    Executor copiers();

    int featureLevel();

    /** The bytes of the messages of other processes that may wait for one shard. */
    long incomingBytesMax();

    void systemLeadership(boolean leads, long ballotRound);

    /** Of all indexes, where all nodes are in this process. */
    Optional<IndexProgress> indexes();

    /** Returns empty if the node has no scrub. */
    Optional<NodeScrub> scrub();

    /** Returns empty if the node has no archive. */
    Optional<NodeSpool> spool();

    boolean diskIsFull();

    boolean diskIsExhausted();

    Throttling throttling();

    void itemExpired(TableId table);

    ClusterContext clusterContext();

    void fail(Throwable cause);
}
