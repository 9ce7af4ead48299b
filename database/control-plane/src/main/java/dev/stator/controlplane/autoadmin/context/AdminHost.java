package dev.stator.controlplane.autoadmin.context;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.Optional;
import java.util.function.Consumer;

/** The port to the process that runs auto-admin. Its methods must not call auto-admin back. */
public interface AdminHost {
    /** Called once for each table whose settings name a key for encryption at rest. */
    void encryptionKeyNamed(TableDescriptor table);

    /** Called when a table's record was read or written, before its partitions learn of it. */
    void tableChanged(TableDescriptor table);

    /** Called when the last record of a deleted table is gone, and with it the table's streams. */
    void tableForgotten(TableDescriptor table);

    /** Returns the highest feature level that every node of the cluster currently offers. */
    int offeredLevel();

    /** Called, possibly many times, with the feature level that is in force. It never falls. */
    void levelInForce(int level);

    /** Called periodically with the list of nodes, which may be slightly out of date. */
    void nodesKnown(NodeList nodes);

    /** Returns the mode of the node's configuration, which applies unless the setting has one. */
    ThrottlingMode configuredThrottling();

    /** Called periodically with the setting of throttling, which may be out of date. */
    void throttlingKnown(ThrottlingSetting setting);

    /** Called with the text of each cluster event, for the process's log. */
    void logEvent(String event);

    /** Called when a group that this node leads has a new leader or new members. */
    void groupChanged(GroupRoute before, GroupRoute after);

    /**
     * Returns the number of partitions, of a table and its indexes together, at which splits stop.
     */
    int partitionsMax();

    /**
     * Returns over how many shards (threads) a new table or index is spread evenly. A split's child
     * stays in the shard of its parent, so a table never spreads further.
     */
    int shardsOfEachTable();

    /** Returns whether the whole cluster is in the memory of this process. */
    boolean isInMemory();

    /**
     * Answers a request about the replicas of this node.
     *
     * @param reply only sends a message, so any thread that may send messages may call it
     */
    void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply);

    /** Returns the node's spool and archiver; empty if the node has no archive. */
    Optional<ArchivePort> archive();

    /**
     * Returns whether an upload request can bring the archive up to the current time, because all
     * nodes share one clock.
     */
    boolean canFlushToNow();

    /** Returns whether the nodes are separate processes, so that dividing work among them pays. */
    boolean dividesWork();

    /** Returns the least that a part of a job reads, in stored bytes. */
    long jobPartBytesMin();

    /** Returns the worker that runs jobs while this auto-admin leads, and otherwise their parts. */
    JobWorker jobWorker();

    /** Returns the reader of other clusters' archives; empty if the node has no archive. */
    Optional<OldArchivePort> oldArchives();

    /** Returns the region of the cluster's ARNs; empty if each client chooses one. */
    Optional<String> region();

    /** Returns whether the worker has buckets for exports and imports. */
    boolean hasBuckets();

    /** Returns the shortest period of an incremental export. */
    long incrementMillisMin();

    /** Returns how full and how busy this node is. */
    NodeUsage usage();

    /** Returns the read units a second that this node can serve. A write unit counts as three. */
    long capacityUnits();

    /** Called every second, while throttling is on, with the units that are provisioned here. */
    void provisionedKnown(long units);

    /** Returns the nodes that are slow, as far as this node knows. */
    NodeSpeeds speeds();
}
