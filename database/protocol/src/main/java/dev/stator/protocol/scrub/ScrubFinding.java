package dev.stator.protocol.scrub;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.EnumCode;
import dev.stator.protocol.encoding.Fields;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What one pass of the scrub has found of one kind in one replica.
 *
 * @param node the replica's node; empty where the finding is not about one replica
 * @param pass the number of the pass
 * @param rows how many rows it concerns; see the kinds
 * @param key the start of the first store key that it concerns
 */
public record ScrubFinding(
        Kind kind, Optional<NodeId> node, long pass, long foundMillis, long rows, Bytes key) {
    static final int BYTES_MIN = 6;

    private static final EnumCode<Kind> KINDS =
            EnumCode.of(
                    List.of(
                            Kind.UNREADABLE,
                            Kind.WRONG,
                            Kind.UNHEALED,
                            Kind.UNDECIDED,
                            Kind.STATE,
                            Kind.INDEX,
                            Kind.ARCHIVE,
                            Kind.UNCONFIRMED,
                            Kind.CONTRADICTED));

    /** The kinds, in the order of rising severity. */
    public enum Kind {
        /** The store has failed a checksum, which has started a repair. It counts no rows. */
        UNREADABLE,
        /** Rows differed from copies that agree. It counts the rows that were repaired. */
        WRONG,
        /** Entries of a global index do not follow from the partition's items. */
        INDEX,
        /** The archive's copy differs from all replicas that were compared. */
        ARCHIVE,
        /** Items differ from copies that agree, and the archive could not be asked. */
        UNCONFIRMED,
        /** Rows differ from copies that agree, and could not be repaired. */
        UNHEALED,
        /** The replicas differ in the state that goes with their position. It counts no rows. */
        STATE,
        /** Rows differ, and no value has two copies and more than every other value. */
        UNDECIDED,
        /** Items differ from copies that agree, and the archive has them as this replica does. */
        CONTRADICTED;

        /** Returns whether the replicas still differ in rows. */
        public boolean leavesRowsDifferent() {
            return switch (this) {
                case UNCONFIRMED, UNHEALED, UNDECIDED, CONTRADICTED -> true;
                case UNREADABLE, WRONG, INDEX, ARCHIVE, STATE -> false;
            };
        }

        /** Returns whether the difference lasts until an operator acts. */
        public boolean isOpen() {
            return this != UNREADABLE && this != WRONG;
        }
    }

    public ScrubFinding {
        key = ScrubState.shortened(key);
    }

    boolean isLike(ScrubFinding other) {
        return kind == other.kind && node.equals(other.node);
    }

    ScrubFinding plus(long moreRows) {
        return new ScrubFinding(kind, node, pass, foundMillis, rows + moreRows, key);
    }

    static void write(BinaryWriter writer, ScrubFinding finding) {
        KINDS.write(writer, finding.kind);
        Fields.writeOptional(writer, finding.node, Fields::writeNode);
        writer.writeVarint(finding.pass);
        writer.writeVarint(finding.foundMillis);
        writer.writeVarint(finding.rows);
        writer.writeBytes(finding.key);
    }

    static ScrubFinding read(BinaryReader reader) {
        return new ScrubFinding(
                KINDS.read(reader),
                Fields.readOptional(reader, Fields::readNode),
                reader.readVarint(),
                reader.readVarint(),
                reader.readVarint(),
                reader.readBytes());
    }
}
