package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.server.network.transport.Transport;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storagenode.shard.port.TimingPort;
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

    /** Returns the threads that read the store. */
    StoreReaders readers();

    VectorCache vectors();

    /**
     * Returns the threads that read and write snapshots. They are separate, so that no client's
     * read waits for a snapshot.
     */
    Executor copiers();

    int featureLevel();

    /** The bytes of the messages of other processes that may wait for one shard. */
    long incomingBytesMax();

    void systemLeadership(boolean leads, long ballotRound);

    /** Returns the progress of all indexes, or empty unless all nodes are in this process. */
    Optional<IndexProgress> indexes();

    /** Returns empty if the node has no scrub. */
    Optional<NodeScrub> scrub();

    /** Returns empty if the node has no archive. */
    Optional<NodeSpool> spool();

    boolean diskIsFull();

    boolean diskIsExhausted();

    Throttling throttling();

    /** See {@link TimingPort#reportFromNanos}. */
    long timedCallNanos();

    /** Returns one shard's part of {@link NodePlan#capacityUnits}. */
    long shardCapacityUnits();

    void itemExpired(TableId table);

    ClusterContext clusterContext();

    void fail(Throwable cause);
}
