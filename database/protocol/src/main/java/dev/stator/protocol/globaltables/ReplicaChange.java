package dev.stator.protocol.globaltables;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.tables.TableChange;
import java.util.SequencedMap;

/** A change of what one replica knows of its global table. */
public sealed interface ReplicaChange {
    /** A client's change on which the first replica decides. */
    sealed interface Decision {}

    @Tag(1)
    record Setting(TableChange change) implements Decision {}

    @Tag(2)
    record Create(String region, ReplicaOverrides overrides) implements Decision {}

    @Tag(3)
    record Update(SequencedMap<String, ReplicaOverrides> byRegion) implements Decision {}

    /**
     * @param generation the change is refused at any other, so it takes effect once at most. Zero
     *     for a regional table
     * @param fromRegion where the client has asked
     */
    @Tag(value = 1, since = FeatureLevel.GLOBAL_TABLES)
    record Decide(long generation, String fromRegion, Decision decision) implements ReplicaChange {}

    /** Begins the deletion of this replica. */
    @Tag(value = 2, since = FeatureLevel.GLOBAL_TABLES)
    record Delete() implements ReplicaChange {}

    @Tag(value = 3, since = FeatureLevel.GLOBAL_TABLES)
    record Disassociate() implements ReplicaChange {}

    /** Records a remote replica's status, or makes this replica ACTIVE. */
    @Tag(value = 4, since = FeatureLevel.GLOBAL_TABLES)
    record SetStatus(String replicaId, GlobalTable.Status status) implements ReplicaChange {}

    /**
     * Removes a replica for good. A table that is alone afterwards, or that is itself removed,
     * becomes regional, or is deleted if a client has asked for that.
     */
    @Tag(value = 5, since = FeatureLevel.GLOBAL_TABLES)
    record Remove(String replicaId) implements ReplicaChange {}

    /** Adopts the additions and removals of replicas that a remote region knows. */
    @Tag(value = 6, since = FeatureLevel.GLOBAL_TABLES)
    record Learn(TableDescriptor remote) implements ReplicaChange {}

    /**
     * As {@link Learn}, and also takes the next step towards the remote region's shared settings.
     */
    @Tag(value = 7, since = FeatureLevel.GLOBAL_TABLES)
    record Follow(TableDescriptor remote) implements ReplicaChange {}

    /** Raises the round; a lower one changes nothing. */
    @Tag(value = 8, since = FeatureLevel.GLOBAL_TABLES)
    record RaiseRound(long round) implements ReplicaChange {}

    /** Stores an intent, with this number at least. A replica that leaves stores none. */
    @Tag(value = 9, since = FeatureLevel.FAILBACK)
    record StoreIntent(long number, String digest) implements ReplicaChange {}

    /**
     * Begins the deletion of this replica for a remote region's intent, unless its own is higher.
     */
    @Tag(value = 10, since = FeatureLevel.FAILBACK)
    record DeleteFor(String region, long intentNumber) implements ReplicaChange {}

    /** Records the generation and the fault that were observed at a replica. */
    @Tag(value = 11, since = FeatureLevel.FAILBACK)
    record RecordObservation(String replicaId, long reachedGeneration, GlobalTable.Fault fault)
            implements ReplicaChange {}

    /** Changes the capacity without the other replicas. */
    @Tag(value = 12, since = FeatureLevel.FAILBACK)
    record ChangeAlone(Decision capacity) implements ReplicaChange {}

    /** Removes a remote region for this region's operator; see {@link GlobalTable.Removal}. */
    @Tag(value = 13, since = FeatureLevel.FAILBACK)
    record RemoveLost(
            String replicaId, @Signed long roundBeganMillis, @Signed long arrivedUpToMillis)
            implements ReplicaChange {}

    /**
     * Follows a removal by another region's operator.
     *
     * @param replicaId of the one that was removed, which may be this one
     * @param region that has reported it
     */
    @Tag(value = 14, since = FeatureLevel.FAILBACK)
    record FollowRemoval(String replicaId, String region) implements ReplicaChange {}

    /** Ends the time for which versions are kept for a removed replica. */
    @Tag(value = 15, since = FeatureLevel.FAILBACK)
    record Release(String replicaId) implements ReplicaChange {}

    /** An operator accepts that the table is regional, and perhaps that it lacks items. */
    @Tag(value = 16, since = FeatureLevel.FAILBACK)
    record AcceptRemoval(boolean opensIncomplete) implements ReplicaChange {}
}
