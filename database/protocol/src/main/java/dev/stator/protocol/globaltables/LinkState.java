package dev.stator.protocol.globaltables;

import dev.stator.generator.Tag;
import dev.stator.generator.Withers;
import dev.stator.model.Bytes;
import dev.stator.model.admin.ReplicationCall.Finding;
import dev.stator.model.key.KeyRange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * What the replicator stores of one global table and one remote region. A write that the cursors
 * have passed has reached that region, or lies in a range that a seeding or catch-up has yet to
 * compare.
 *
 * @param cursors the positions in the table's stream; none until they are found
 * @param round the table's round before this was saved
 * @param epoch the last {@linkplain ReplicaProgress#epoch epoch} for which a pass was scheduled
 * @param completed the round in which the last complete pass began
 * @param verified when the last verification ended
 * @param findings the latest differences that were found
 */
@Withers
public record LinkState(
        Bytes cursors,
        long round,
        long epoch,
        ReplicaProgress.ToRemote progress,
        Optional<Pass> pass,
        Optional<ReplicaProgress.Round> completed,
        Optional<Instant> verified,
        List<Finding> findings)
        implements LinkStateWithers {

    /**
     * A comparison of the table's items with the remote region's.
     *
     * @param round the one that all partitions knew at its beginning; empty until it begins
     * @param requests the verifications that had been requested by then
     * @param left the keys that it has yet to compare
     */
    @Withers
    public record Pass(
            Kind kind,
            Optional<ReplicaProgress.Round> round,
            SequencedMap<String, Long> requests,
            List<KeyRange> left)
            implements LinkStatePassWithers {}

    public enum Kind {
        @Tag(1)
        SEEDING,
        @Tag(2)
        CATCH_UP,
        @Tag(3)
        REQUESTED,
        @Tag(4)
        DAILY;

        /** Returns whether the remote region should have every write already. */
        public boolean verifies() {
            return this == REQUESTED || this == DAILY;
        }
    }
}
