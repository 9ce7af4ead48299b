package dev.stator.protocol.scrub;

import dev.stator.generator.Tag;
import dev.stator.model.Bytes;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;

/**
 * A message by which a leader and its members compare one range. Each member answers from the view
 * that it has opened at an entry of the scrub. The leader retries a request until it is answered.
 */
public sealed interface ScrubMessage {
    GroupId group();

    /** Returns the LSN of the entry at which the copies are compared. */
    long lsn();

    /**
     * Asks for the digest of the replica's next rows.
     *
     * @param from the first store key
     * @param bytesMax the reading ends with the row that reaches this size
     * @param ofEachRow whether each row is to be listed with a digest of its own
     */
    @Tag(value = 1, since = FeatureLevel.SCRUB)
    record DigestWanted(GroupId group, long lsn, Bytes from, int bytesMax, boolean ofEachRow)
            implements ScrubMessage {}

    /** Answers {@link DigestWanted}. */
    @Tag(value = 2, since = FeatureLevel.SCRUB)
    record DigestFound(GroupId group, long lsn, boolean ofEachRow, Digest digest)
            implements ScrubMessage {}

    /**
     * Reports that the member has no copy at this LSN.
     *
     * @param isUnreadable whether it has one that fails a checksum
     */
    @Tag(value = 3, since = FeatureLevel.SCRUB)
    record NoDigest(GroupId group, long lsn, boolean isUnreadable) implements ScrubMessage {}

    /**
     * Asks a member to keep its rows of these keys as evidence, and then to replace the range from
     * the first to the last key by the rows of the source.
     */
    @Tag(value = 4, since = FeatureLevel.SCRUB)
    record RepairWanted(GroupId group, long lsn, NodeId source, List<Bytes> keys)
            implements ScrubMessage {
        public RepairWanted {
            keys = List.copyOf(keys);
        }
    }

    /** Answers {@link RepairWanted}, once the new rows are durable or nothing more is tried. */
    @Tag(value = 5, since = FeatureLevel.SCRUB)
    record RepairEnded(GroupId group, long lsn, boolean isRepaired) implements ScrubMessage {}

    /**
     * What one copy has in a range.
     *
     * @param to the exclusive end of the range
     * @param bytes the size of its keys and values
     * @param ofState the digest of the state that goes with the position
     * @param ofItems the digest of the items, which are all that the archive has
     * @param ofOthers the digest of the other rows
     * @param rows empty unless each row was asked for
     */
    record Digest(
            Bytes to,
            long bytes,
            Bytes ofState,
            Bytes ofItems,
            Bytes ofOthers,
            List<RowDigest> rows) {
        public Digest {
            rows = List.copyOf(rows);
        }
    }

    /** A store key and the digest of its value. */
    record RowDigest(Bytes key, Bytes digest) {}
}
