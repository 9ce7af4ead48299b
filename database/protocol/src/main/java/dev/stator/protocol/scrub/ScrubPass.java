package dev.stator.protocol.scrub;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.EnumCode;
import dev.stator.protocol.encoding.Fields;
import dev.stator.replication.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * One pass of the scrub over a partition.
 *
 * @param number rises by one with each pass, from 1; a child goes on from its parent's
 * @param isWanted whether an operator waits for it
 * @param bytes the size of the rows that it has compared
 */
public record ScrubPass(
        long number,
        long beganMillis,
        boolean isWanted,
        Cursor cursor,
        long bytes,
        Coverage coverage) {

    private static final int ARCHIVE_SHIFT = 31;

    private static final EnumCode<ArchiveCoverage> ARCHIVES =
            EnumCode.of(
                    List.of(
                            ArchiveCoverage.NONE,
                            ArchiveCoverage.COMPARED,
                            ArchiveCoverage.AWAY,
                            ArchiveCoverage.GAP,
                            ArchiveCoverage.DAMAGED));

    /** Whether a pass has compared the archive's copy, or why not. */
    public enum ArchiveCoverage {
        /** The partition is not archived. */
        NONE,
        /** It was compared in every range; in a running pass, it has not been left out. */
        COMPARED,
        /** The object store did not answer, or the archive did not catch up in time. */
        AWAY,
        /** It had no copy of the partition. */
        GAP,
        /** An object of its copy was missing or altered. */
        DAMAGED
    }

    /**
     * How far a pass has come.
     *
     * @param index zero while replicas are compared, and then the id of a global index
     * @param key a store key; for an index, a byte for the side that is read and a placement key
     */
    public record Cursor(long index, Bytes key) {
        public static final Cursor START = new Cursor(0, Bytes.EMPTY);
    }

    /**
     * What a pass has compared so far.
     *
     * @param copies the members that took part in every range
     * @param missed the members that were missing from a range
     * @param indexes the number of global indexes that were compared with the items
     * @param missedIndexes the number of global indexes that could not be compared
     */
    public record Coverage(
            List<NodeId> copies,
            List<NodeId> missed,
            int indexes,
            int missedIndexes,
            ArchiveCoverage archive) {
        public static final Coverage NONE =
                new Coverage(List.of(), List.of(), 0, 0, ArchiveCoverage.NONE);

        /** Bounds each list of members, because a replica's state is small. */
        private static final int NAMED_MAX = 8;

        public Coverage {
            copies = List.copyOf(copies);
            missed = List.copyOf(missed);
        }

        /** Returns whether nothing was left out. */
        public boolean isComplete() {
            return missed.isEmpty()
                    && missedIndexes == 0
                    && (archive == ArchiveCoverage.NONE || archive == ArchiveCoverage.COMPARED);
        }

        /** Returns the coverage after one more range. */
        public Coverage withRange(Collection<NodeId> compared, Collection<NodeId> notCompared) {
            List<NodeId> allMissed =
                    Stream.concat(missed.stream(), notCompared.stream())
                            .distinct()
                            .limit(NAMED_MAX)
                            .toList();
            List<NodeId> always =
                    compared.stream()
                            .filter(node -> copies.isEmpty() || copies.contains(node))
                            .filter(node -> !allMissed.contains(node))
                            .limit(NAMED_MAX)
                            .toList();
            return new Coverage(always, allMissed, indexes, missedIndexes, archive);
        }

        public Coverage with(ArchiveCoverage part) {
            return new Coverage(copies, missed, indexes, missedIndexes, part);
        }

        /** Returns the coverage after one more index. */
        public Coverage withIndex(boolean wasCompared) {
            return new Coverage(
                    copies,
                    missed,
                    indexes + (wasCompared ? 1 : 0),
                    missedIndexes + (wasCompared ? 0 : 1),
                    archive);
        }
    }

    /**
     * Returns the pass at another cursor, whose key is shortened: the next leader repeats a few
     * rows.
     */
    public ScrubPass at(Cursor reached, long moreBytes) {
        Cursor kept = new Cursor(reached.index, ScrubState.shortened(reached.key));
        return new ScrubPass(number, beganMillis, isWanted, kept, bytes + moreBytes, coverage);
    }

    public ScrubPass covering(Coverage covered) {
        return new ScrubPass(number, beganMillis, isWanted, cursor, bytes, covered);
    }

    public ScrubPass wanted() {
        return new ScrubPass(number, beganMillis, true, cursor, bytes, coverage);
    }

    static void write(BinaryWriter writer, ScrubPass pass) {
        writer.writeVarint(pass.number);
        writer.writeVarint(pass.beganMillis);
        writer.writeBoolean(pass.isWanted);
        writer.writeVarint(pass.cursor.index);
        writer.writeBytes(pass.cursor.key);
        writer.writeVarint(pass.bytes);
        Fields.writeList(writer, pass.coverage.copies, Fields::writeNode);
        Fields.writeList(writer, pass.coverage.missed, Fields::writeNode);
        writer.writeVarint(pass.coverage.indexes);
        // The two values share a varint, so a pass without an archive needs no extra byte.
        long archive = ARCHIVES.numberOf(pass.coverage.archive);
        writer.writeVarint(archive << ARCHIVE_SHIFT | pass.coverage.missedIndexes);
    }

    static ScrubPass read(BinaryReader reader) {
        return new ScrubPass(
                reader.readVarint(),
                reader.readVarint(),
                reader.readBoolean(),
                new Cursor(reader.readVarint(), reader.readBytes()),
                reader.readVarint(),
                readCoverage(reader));
    }

    private static Coverage readCoverage(BinaryReader reader) {
        List<NodeId> copies = Fields.readList(reader, Fields.NODE_BYTES, Fields::readNode);
        List<NodeId> missed = Fields.readList(reader, Fields.NODE_BYTES, Fields::readNode);
        int indexes = reader.readVarint32();
        long rest = reader.readVarint();
        ArchiveCoverage archive =
                ARCHIVES.constantOf(Math.clamp(rest >>> ARCHIVE_SHIFT, 0, Byte.MAX_VALUE));
        return new Coverage(copies, missed, indexes, (int) rest & Integer.MAX_VALUE, archive);
    }
}
