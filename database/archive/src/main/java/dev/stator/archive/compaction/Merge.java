package dev.stator.archive.compaction;

import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.archive.sortedrun.LayerCursor;
import dev.stator.archive.sortedrun.LayerKey;
import dev.stator.archive.sortedrun.LayerWriter;
import dev.stator.archive.sortedrun.MergedLayers;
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
 * Merges some layers into one, a bounded piece in each step. A step that has failed can be
 * repeated. A merge of all layers also drops the deletes that have nothing left to hide.
 */
final class Merge {
    /** A step reads at most so many times a part's size. */
    private static final int READ_FACTOR = 2;

    /** What a version weighs besides its key and its item. */
    private static final int VERSION_BYTES = 16;

    private record Delete(Bytes key, long rank, long timestampMicros) {}

    private final Layer.Id id;
    private final List<Layer> inputs;
    private final long inputBytes;
    private final boolean isFull;
    private final boolean dropsDeletes;
    private final long beganMicros;
    private final int partBytes;
    private final MergedLayers versions;
    private final LayerWriter writer;
    private final Map<TableId, TableHistory> tables = new HashMap<>();
    private final Map<GroupId, Long> exactFrom = new HashMap<>();
    private final NavigableMap<TableId, Long> keptBytes = new TreeMap<>();

    private Bytes key = Bytes.EMPTY;
    private Bytes tableEnd = Bytes.EMPTY;
    private TableId table = TableId.NONE;
    private long tableBytes;

    /** Null in a table that the archive keeps no longer. */
    private @Nullable Thinning thinning;

    /** A delete that is written only if an older version of its key is. */
    private @Nullable Delete held;

    Merge(Epoch epoch, Draft draft, List<Layer> inputs, int partBytes) {
        this.id = draft.newLayerId();
        this.inputs = List.copyOf(inputs);
        this.inputBytes = inputs.stream().mapToLong(Layer::sizeBytes).sum();
        this.isFull = inputs.size() == draft.mergeable().size();
        this.dropsDeletes = inputs.size() == draft.layers().size();
        this.beganMicros = draft.nowMicros();
        this.partBytes = partBytes;
        versions = new MergedLayers(epoch, inputs, partBytes);
        writer = new LayerWriter(epoch, id, partBytes, draft.level());
        for (DraftTable each : draft.tablesIn(inputs)) {
            TableHistory history = each.toHistory();
            if (history.retention().exceededBytes() == 0 || !history.pins().isEmpty()) {
                tables.put(history.id(), history);
            }
        }
    }

    Layer.Id id() {
        return id;
    }

    List<Layer> inputs() {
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

    /** Returns for each group the lowest LSN at which the merged layer gives it. */
    Map<GroupId, Long> exactFrom() {
        return exactFrom;
    }

    /** Returns what each table has in the merged layer, before compression. */
    NavigableMap<TableId, Long> keptBytes() {
        return keptBytes;
    }

    /** Returns the merged layer once it is whole. */
    @Nullable Layer step() throws IOException {
        long readBytes = 0;
        while (readBytes < (long) READ_FACTOR * partBytes) {
            if (writer.isFull()) {
                writer.flush();
            }
            LayerCursor version = versions.next();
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

    private boolean take(LayerCursor version) {
        if (!version.key().equals(key)) {
            beginKey(version.key());
        }
        if (thinning == null || !thinning.keeps(version.rank(), version.timestampMicros())) {
            return false;
        }
        if (held != null) {
            writer.add(held.key(), held.rank(), held.timestampMicros(), Bytes.EMPTY);
            held = null;
        }
        if (dropsDeletes && version.isDelete() && thinning.hasAllBelow(version.rank())) {
            held = new Delete(key, version.rank(), version.timestampMicros());
            return false;
        }
        writer.add(version);
        return true;
    }

    private void beginKey(Bytes next) {
        key = next;
        held = null;
        if (key.compareTo(tableEnd) >= 0) {
            endTable();
            table = LayerKey.table(key);
            tableEnd = LayerKey.endOf(table, KeyRange.ALL);
            TableHistory history = tables.get(table);
            thinning = history == null ? null : new Thinning(history, exactFrom);
        }
        if (thinning != null) {
            thinning.beginKey(key);
        }
    }

    private void endTable() {
        if (tableBytes > 0) {
            keptBytes.put(table, tableBytes);
            tableBytes = 0;
        }
    }
}
