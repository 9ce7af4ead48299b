package dev.stator.core.autoadmin.context;

import dev.stator.core.jobs.JobWorker;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeUsage;
import dev.stator.core.wire.ThrottlingMode;
import dev.stator.core.wire.ThrottlingSetting;
import dev.stator.model.table.TableDescriptor;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The port to the process that runs auto-admin. Its methods must not call auto-admin back. */
public interface AdminHost {
    /** The default of {@link #partitionsMax}. */
    int PARTITIONS_MAX = 8_192;

    /** The default of {@link #incrementMillisMin}, which is that of DynamoDB. */
    long INCREMENT_MILLIS_MIN = TimeUnit.MINUTES.toMillis(15);

    /** Called once for each table whose settings name a key for encryption at rest. */
    void keyNamed(TableDescriptor table);

    /** Returns the highest feature level that every node of the cluster currently offers. */
    default int offeredLevel() {
        return FeatureLevel.HIGHEST;
    }

    /** Called, possibly many times, with the feature level that is in force. It never falls. */
    default void levelInForce(int level) {}

    /** Called periodically with the list of nodes, which may be slightly out of date. */
    default void nodesKnown(NodeList nodes) {}

    /** Returns the mode of the node's configuration, which applies unless the setting has one. */
    default ThrottlingMode configuredThrottling() {
        return ThrottlingMode.OFF;
    }

    /** Called periodically with the setting of throttling, which may be out of date. */
    default void throttlingKnown(ThrottlingSetting setting) {}

    /** Called with the text of each cluster event, for the process's log. */
    default void happened(String event) {}

    /** Called when a group that this node leads has a new leader or new members. */
    default void groupChanged(GroupRoute before, GroupRoute after) {}

    /**
     * Returns the number of partitions, of a table and its indexes together, at which splits stop.
     */
    default int partitionsMax() {
        return PARTITIONS_MAX;
    }

    /**
     * Returns over how many shards (threads) a new table or index is spread evenly. A split's child
     * stays in the shard of its parent, so a table never spreads further.
     */
    default int shardsOfEachTable() {
        return 1;
    }

    /**
     * Answers a question about the replicas of this node.
     *
     * @param reply only sends a message, so any thread may call it that may send
     */
    default void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
        reply.accept(FeatureLevel.NO_HEALTH_YET);
    }

    /** Returns the node's spool and archivist; empty if the node has no archive. */
    default Optional<ArchivePort> archive() {
        return Optional.empty();
    }

    /**
     * Returns whether the archive can settle the present moment on demand, because all nodes have
     * one clock.
     */
    default boolean settlesAtOnce() {
        return false;
    }

    /** Returns the worker that runs the jobs while this auto-admin leads. */
    default JobWorker jobWorker() {
        return JobWorker.NONE;
    }

    /** Returns the reader of other clusters' archives; empty if the node has no archive. */
    default Optional<OldArchivePort> oldArchives() {
        return Optional.empty();
    }

    /** Returns whether the worker has buckets for exports and imports. */
    default boolean hasBuckets() {
        return false;
    }

    /** Returns the shortest period of an incremental export. */
    default long incrementMillisMin() {
        return INCREMENT_MILLIS_MIN;
    }

    /** Returns how full and how busy this node is. */
    default NodeUsage usage() {
        return NodeUsage.NONE;
    }
}
