package dev.stator.archive.compaction;

import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.MergingCursor;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunCursor;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.archive.sortedrun.SortedRunWriter;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges some sorted runs into one, in bounded steps. A step that has failed can be retried. A
 * merge of all sorted runs also drops the deletes that have nothing left to hide.
 */
final class Merge {
    /** A step reads at most this many times a run file's size. */
    private static final int READ_FACTOR = 2;

    /** The size of a version besides its key and its item. */
    private static final int VERSION_BYTES = 16;

    private record Delete(Bytes key, long rank, long timestampMicros) {}

    private final SortedRun.Id id;
    private final List<SortedRun> inputs;
    private final long inputBytes;
    private final boolean isFull;
    private final boolean dropsDeletes;
    private final long beganMicros;
    private final int fileBytes;
    private final MergingCursor versions;
    private final SortedRunWriter writer;
    private final Map<TableId, TableHistory> tables = new HashMap<>();
    private final Map<GroupId, Long> exactFrom = new HashMap<>();
    private final NavigableMap<TableId, Long> keptBytes = new TreeMap<>();

    private Bytes key = Bytes.EMPTY;
    private Bytes tableEnd = Bytes.EMPTY;
    private TableId table = TableId.NONE;
    private long tableBytes;

    /** The filter of the current table; null if the archive no longer keeps that table. */
    private @Nullable MergeFilter filter;

    /** A delete that is written only if an older version of its key is. */
    private @Nullable Delete pendingDelete;

    Merge(Epoch epoch, DraftManifest draft, List<SortedRun> inputs, int fileBytes) {
        this.id = draft.newSortedRunId();
        this.inputs = List.copyOf(inputs);
        this.inputBytes = inputs.stream().mapToLong(SortedRun::sizeBytes).sum();
        this.isFull = inputs.size() == draft.mergeable().size();
        this.dropsDeletes = inputs.size() == draft.sortedRuns().size();
        this.beganMicros = draft.nowMicros();
        this.fileBytes = fileBytes;
        versions = new MergingCursor(epoch, inputs, fileBytes);
        writer = new SortedRunWriter(epoch, id, fileBytes, draft.level());
        for (DraftTable each : draft.tablesIn(inputs)) {
            TableHistory history = each.toHistory();
            if (history.retention().exceededBytes() == 0 || !history.pins().isEmpty()) {
                tables.put(history.id(), history);
            }
        }
    }

    SortedRun.Id id() {
        return id;
    }

    List<SortedRun> inputs() {
        return inputs;
    }

    long inputBytes() {
        return inputBytes;
    }

    boolean isFull() {
        return isFull;
    }

    long beganMicros() {
        return beganMicros;
    }

    /** Returns for each group the lowest LSN at which the merged run can still be read. */
    Map<GroupId, Long> exactFrom() {
        return exactFrom;
    }

    /** Returns each table's size in the merged run, before compression. */
    NavigableMap<TableId, Long> keptBytes() {
        return keptBytes;
    }

    /** Merges the next versions. Returns the merged run once it is complete, and null before. */
    @Nullable SortedRun step() throws IOException {
        long readBytes = 0;
        while (readBytes < (long) READ_FACTOR * fileBytes) {
            if (writer.isFull()) {
                writer.flush();
            }
            SortedRunCursor version = versions.next();
            if (version == null) {
                endTable();
                return writer.finish(beganMicros);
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
