package dev.stator.storagenode.indexes;

import dev.stator.protocol.format.ChangeRecord;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** Change records that follow each other, and how far the log is read with them. */
final class RecordPage extends FeedPage {
    private final List<ChangeRecord> found = new ArrayList<>();
    private long lsn;
    private long recordedBytes;

    /**
     * An empty page.
     *
     * @param recordedBytes of all change records up to the LSN behind which it begins
     */
    RecordPage(long afterLsn, long recordedBytes) {
        this.lsn = afterLsn;
        this.recordedBytes = recordedBytes;
    }

    List<ChangeRecord> found() {
        return found;
    }

    /** It has all records up to this entry. */
    long lsn() {
        return lsn;
    }

    /** Of all change records up to there. */
    long recordedBytes() {
        return recordedBytes;
    }

    /** Takes the next entry of the log. */
    void offer(LogEntry entry) {
        Invariants.check(entry.lsn() == lsn + 1, "a gap in the log of a feed", entry.lsn(), lsn);
        lsn = entry.lsn();
        ChangeRecord.in(entry, recordedBytes)
                .ifPresent(record -> {
                    count(record.recordedBytes() - recordedBytes);
                    take(record);
                });
    }

    /** The rows were read up to an LSN, or until the page was full. */
    void rowsEndAt(long toLsn) {
        lsn = full() ? lsn : toLsn;
    }

    /** The index would lack a change for good. */
    @Override
    boolean skipsUndecodable() {
        return false;
    }

    @Override
    void add(byte[] key, byte[] value) {
        take(ChangeRecord.read(key, value));
    }

    private void take(ChangeRecord record) {
        found.add(record);
        lsn = record.lsn();
        recordedBytes = record.recordedBytes();
    }
}
