package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeUsage;
import dev.stator.model.table.TableDescriptor;
import java.util.function.Consumer;

/** The process that auto-admin is in. Nothing here may call back. */
public interface AdminHost {
    /** The default of {@link #partitionsMax}. */
    int PARTITIONS_MAX = 8_192;

    /** Told once of each table whose owner counts on encryption with a key. */
    void keyNamed(TableDescriptor table);

    /** The highest feature level that every node of the cluster offers at present. */
    default int offeredLevel() {
        return FeatureLevel.HIGHEST;
    }

    /** This level is in force, and no lower one ever again. Told again and again. */
    default void levelInForce(int level) {}

    /** The cluster has these nodes, or had them a moment ago. Told again and again. */
    default void nodesKnown(NodeList nodes) {}

    /** Something has become of nodes or groups, for whoever reads the log. */
    default void happened(String event) {}

    /** A group that this node leads has a new leader, or new members. */
    default void groupChanged(GroupRoute before, GroupRoute after) {}

    /** Of a table and its indexes together; with so many none is split. */
    default int partitionsMax() {
        return PARTITIONS_MAX;
    }

    /**
     * Over how many shards a new table or index is spread evenly. A child stays in the shard of its
     * parent, so a table never gets into more of them.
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

    /** How full and how busy this node is. */
    default NodeUsage usage() {
        return NodeUsage.NONE;
    }
}
