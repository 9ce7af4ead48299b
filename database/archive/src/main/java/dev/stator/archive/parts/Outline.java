package dev.stator.archive.parts;

import dev.stator.archive.log.Digests;
import dev.stator.archive.manifest.Clocks;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.TimeRecord;
import java.util.List;

/**
 * What the archiver needs to know of some records of a log object. It has no items, and one line
 * for many entries, so its size follows the groups and not the writes.
 *
 * @param read the records that it describes
 * @param isComplete whether no record follows them
 * @param sizeBytes the memory that their versions take in a sort
 */
public record Outline(
        ArchivePart.Source read, boolean isComplete, long sizeBytes, List<Line> lines) {
    /** One record, or several entries. */
    public sealed interface Line {
        /** Returns the record that names its group, its table and its last LSN. */
        ArchiveRecord record();

        boolean hasVersions();
    }

    /**
     * Consecutive entries of a group, with no other record of it between them; see {@link
     * Digests#continues}.
     *
     * @param oldestMicros the lowest timestamp of their versions
     * @param highest the highest timestamp, with the last entry that has it. The LSN is zero
     *     without versions
     * @param uncertainty an entry that has one stands alone
     */
    public record Entries(
            ArchiveRecord.EntriesDigest record,
            long oldestMicros,
            Clocks.Reading highest,
            TimeRecord.UncertainInterval uncertainty)
            implements Line {
        @Override
        public boolean hasVersions() {
            return highest.lsn() != 0;
        }
    }

    /** A record that is no entry. A page of a full copy lacks its versions. */
    public record Other(ArchiveRecord record) implements Line {
        @Override
        public boolean hasVersions() {
            return record instanceof ArchiveRecord.FullCopyPage;
        }
    }
}
