package dev.stator.storagenode.shard;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The spool of a {@link ModelNode}. A crash takes all that was not flushed. */
final class ModelSpool implements SpoolSink {
    static final long CLOSE_LAG_MICROS = 2_000_000;

    /** The durable entries, by their LSNs. */
    final NavigableMap<Long, LogEntry> entries = new TreeMap<>();

    /** The other durable records. */
    final List<ArchiveRecord> records = new ArrayList<>();

    boolean spools = true;
    boolean hasSpace = true;
    long lostBytes;

    /** Whether the next record that is no entry is lost. */
    boolean losesNextRecord;

    private final List<Runnable> unflushed = new ArrayList<>();

    void flush() {
        unflushed.forEach(Runnable::run);
        unflushed.clear();
    }

    void crash() {
        unflushed.clear();
    }

    <R extends ArchiveRecord> List<R> all(Class<R> kind) {
        return records.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    @Override
    public boolean isArchived(long tableId) {
        return spools;
    }

    @Override
    public void submit(GroupId group, long tableId, LogEntry entry, boolean leads) {
        unflushed.add(() -> entries.put(entry.lsn(), entry));
    }

    @Override
    public void resubmit(GroupId group, TableId table, List<LogEntry> again) {
        again.forEach(entry -> submit(group, table.value(), entry, false));
    }

    @Override
    public void submit(ArchiveRecord record) {
        if (losesNextRecord) {
            losesNextRecord = false;
            lostBytes++;
        } else {
            unflushed.add(() -> records.add(record));
        }
    }

    @Override
    public boolean hasSpaceForFullCopy() {
        return hasSpace;
    }

    @Override
    public long lostBytes() {
        return lostBytes;
    }
}
