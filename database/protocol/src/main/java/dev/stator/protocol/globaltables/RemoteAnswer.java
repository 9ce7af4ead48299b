package dev.stator.protocol.globaltables;

import dev.stator.generator.Tag;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.VersionedItem;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The answer to a successful {@link RemoteCall}. */
public sealed interface RemoteAnswer {
    /** Describes the called replica, or why there is none. */
    sealed interface Description extends RemoteAnswer {}

    /**
     * @param table without partitions, and without the settings that are not shared
     */
    @Tag(1)
    record Replica(TableDescriptor table, ReplicaProgress progress) implements Description {}

    /** The caller's replica has been removed from the global table. */
    @Tag(2)
    record Removed() implements Description {}

    /** The replica that was called has left the global table. */
    @Tag(6)
    record Left() implements Description {}

    /** The region has no such replica. */
    @Tag(3)
    record Missing() implements Description {}

    /** The replica's own tags and policy; none unless the caller's region has a replica too. */
    @Tag(7)
    record Access(SequencedMap<String, String> tags, Optional<String> policy)
            implements RemoteAnswer {}

    /**
     * @param changed how many items were not outdated
     */
    @Tag(4)
    record Applied(int changed) implements RemoteAnswer {}

    /**
     * @param next the page has all keys of the range below this one; empty at the range's end
     */
    @Tag(5)
    record Versions(List<KeyVersion> versions, Optional<PlacementKey> next)
            implements RemoteAnswer {}

    /**
     * @param epoch the answering replica's
     */
    @Tag(8)
    record Admission(Verdict verdict, long epoch) implements RemoteAnswer {}

    enum Verdict {
        @Tag(1)
        ADMITTED,
        /** The caller has lost a part of its history, and must begin an epoch above both. */
        @Tag(2)
        RESTORED,
        /** Another cluster answers for the caller's region. */
        @Tag(3)
        DUPLICATE
    }

    /**
     * A page of a table that was removed from its global table.
     *
     * @param items empty unless they were asked for
     * @param next as for {@link Versions}
     * @param keepsVersions whether the table has kept all its tombstones since the removal
     */
    @Tag(9)
    record RemovedPage(
            List<KeyVersion> versions,
            List<VersionedItem> items,
            Optional<PlacementKey> next,
            long round,
            boolean keepsVersions)
            implements RemoteAnswer {}
}
