package dev.stator.protocol.globaltables;

import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import java.util.List;
import java.util.SequencedMap;

/**
 * What the replicator stores of one global table.
 *
 * @param remoteProgress the last progress of each remote region, by its replica's id
 * @param formerIds the replicas that had been removed when the epoch last rose for that
 */
public record ReplicaState(
        ReplicaProgress progress,
        SequencedMap<String, ReplicaProgress> remoteProgress,
        List<String> formerIds,
        ReplicatedTable status,
        InboundLinks inboundLinks) {}
