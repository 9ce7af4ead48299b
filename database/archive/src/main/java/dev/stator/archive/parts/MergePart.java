package dev.stator.archive.parts;

import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.MergingCursor;
import dev.stator.archive.sortedrun.SortedRunCursor;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.archive.sortedrun.SortedRunWriter;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges one range of keys of some sorted runs. A merge of all sorted runs also drops the deletes
 * that have nothing left to hide.
 */
final class MergePart implements PartRun {
    /** A step reads at most this many times a run file's size. */
    private static final int READ_FACTOR = 2;

    /** The size of a version besides its key and its item. */
    private static final int VERSION_BYTES = 16;

    private record Delete(Bytes key, long rank, long timestampMicros) {}

    private final boolean dropsDeletes;
    private final int fileBytes;
    private final MergingCursor versions;
    private final SortedRunWriter writer;
    private final Map<TableId, TableHistory> tables = new HashMap<>();
    private final SortedMap<GroupId, Long> exactFrom = new TreeMap<>();
    private final SortedMap<TableId, Long> keptBytes = new TreeMap<>();

    private Bytes key = Bytes.EMPTY;
    private Bytes tableEnd = Bytes.EMPTY;
    private TableId table = TableId.NONE;
    private long tableBytes;

    /** The filter of the current table; null if the archive no longer keeps that table. */
    private @Nullable MergeFilter filter;

    /** A delete that is written only if an older version of its key is. */
    private @Nullable Delete pendingDelete;

    MergePart(Epoch epoch, ArchivePart.MergeOrder order, int fileBytes, int level) {
        this.dropsDeletes = order.dropsDeletes();
        this.fileBytes = fileBytes;
        versions =
                new MergingCursor(
                        epoch, order.inputs(), order.keys().from(), order.keys().end(), fileBytes);
        writer =
                new SortedRunWriter(
                        order.isLasting() ? epoch : epoch.quick(),
                        order.output(),
                        fileBytes,
                        level);
        order.tables().forEach(history -> tables.put(history.id(), history));
    }

    @Override
    public @Nullable PartResult step() throws IOException {
        long readBytes = 0;
        while (readBytes < (long) READ_FACTOR * fileBytes) {
            if (writer.isFull()) {
                writer.flush();
            }
            SortedRunCursor version = versions.next();
            if (version == null) {
                endTable();
                return new PartResult.Merged(writer.finish(), exactFrom, keptBytes);
            }
            int sizeBytes = VERSION_BYTES + version.key().size() + version.itemBytes();
            readBytes += sizeBytes;
            if (take(version)) {
                tableBytes += sizeBytes;
            }
        }
        return null;
    }

    private boolean take(SortedRunCursor version) {
        if (!version.key().equals(key)) {
            beginKey(version.key());
        }
        if (filter == null || !filter.keeps(version.rank(), version.timestampMicros())) {
            return false;
        }
        if (pendingDelete != null) {
            writer.add(
                    pendingDelete.key(),
                    pendingDelete.rank(),
                    pendingDelete.timestampMicros(),
                    Bytes.EMPTY);
            pendingDelete = null;
        }
        if (dropsDeletes && version.isDelete() && filter.hasAllBelow(version.rank())) {
            pendingDelete = new Delete(key, version.rank(), version.timestampMicros());
            return false;
        }
        writer.add(version);
        return true;
    }

    private void beginKey(Bytes next) {
        key = next;
        pendingDelete = null;
        if (key.compareTo(tableEnd) >= 0) {
            endTable();
            table = SortedRunKey.table(key);
            tableEnd = SortedRunKey.endOf(table, KeyRange.ALL);
            TableHistory history = tables.get(table);
            filter = history == null ? null : new MergeFilter(history, exactFrom);
        }
        if (filter != null) {
            filter.beginKey(key);
        }
    }

    private void endTable() {
        if (tableBytes > 0) {
            keptBytes.put(table, tableBytes);
            tableBytes = 0;
        }
    }
}
