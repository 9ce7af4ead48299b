package dev.stator.model.admin;

import dev.stator.generator.Default;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The calls about another region as a whole. */
public sealed interface RegionCall<A> extends OperatorCall<A> {
    /**
     * Removes a region's replicas from this region's global tables, one page at a time.
     *
     * @param confirmed false to list them only
     */
    record RemoveRegion(String region, boolean confirmed, Optional<String> startAfter)
            implements RegionCall<RegionReplicas> {}

    /**
     * @param lastTable where the next page begins; empty after the last page
     */
    record RegionReplicas(List<RegionReplica> replicas, Optional<String> lastTable) {}

    /**
     * @param arrivedUpTo this region has all writes that the other acknowledged before this time,
     *     by the other's clock; empty if it is not known to have all that the other once had
     * @param incomplete whether the region was the last one that could fill this region's new
     *     replica
     */
    record RegionReplica(
            String accountId,
            String tableName,
            Optional<Instant> arrivedUpTo,
            @Default("false") boolean incomplete) {}

    /**
     * Accepts that a table has become regional, which ends its alarm.
     *
     * @param incomplete whether to open it also if it was still being filled
     */
    record AcceptRemoval(String account, String table, @Default("false") boolean incomplete)
            implements RegionCall<AcceptedRemoval> {}

    record AcceptedRemoval(String account, String table) {}

    /**
     * Compares one page of a table with that of a removed region.
     *
     * @param apply whether to store the writes that win, in all regions of the table
     */
    record ReconcileRegion(
            String region,
            String account,
            String table,
            @Default("false") boolean apply,
            Optional<String> startAt)
            implements RegionCall<MissingWrites> {}

    /**
     * @param next where the next page begins; empty after the last page
     */
    record MissingWrites(List<MissingWrite> writes, Optional<String> next) {}

    /**
     * A write that only the removed region has.
     *
     * @param key by the names of its attributes, with binary values in Base64
     * @param written by that region's clock; empty for a delete of which it has no trace
     */
    record MissingWrite(
            SequencedMap<String, String> key,
            boolean deleted,
            Optional<Instant> written,
            Outcome outcome) {}

    enum Outcome {
        /** It is the last write of its key. */
        WINS,
        /** A later write has replaced it. */
        LOSES,
        /** The tombstones or versions that could decide this are gone. */
        UNDECIDED
    }
}
