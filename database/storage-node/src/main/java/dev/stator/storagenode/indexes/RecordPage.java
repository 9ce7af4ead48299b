package dev.stator.storagenode.indexes;

import dev.stator.protocol.format.ChangeRecord;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** A page of consecutive change records, and the LSN up to which it covers the log. */
final class RecordPage extends FeedPage {
    private final List<ChangeRecord> found = new ArrayList<>();
    private long lsn;
    private long recordedBytes;

    /**
     * Creates an empty page.
     *
     * @param recordedBytes the size of all change records up to {@code afterLsn}
     */
    RecordPage(long afterLsn, long recordedBytes) {
        this.lsn = afterLsn;
        this.recordedBytes = recordedBytes;
    }

    List<ChangeRecord> found() {
        return found;
    }

    /** Returns the LSN up to which the page has all records. */
    long lsn() {
        return lsn;
    }

    /** Returns the size of all change records up to {@link #lsn}. */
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

    /** Notes that the scan of the rows has reached an LSN, unless it stopped at a full page. */
    void rowsEndAt(long toLsn) {
        lsn = full() ? lsn : toLsn;
    }

    /** Returns false, because the index would lack a skipped change forever. */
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
