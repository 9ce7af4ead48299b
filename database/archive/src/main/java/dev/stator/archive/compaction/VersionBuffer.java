package dev.stator.archive.compaction;

import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.archive.sortedrun.SortedRunWriter;
import dev.stator.model.Bytes;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Gathers the versions of one compaction, and writes them as a sorted run. */
final class VersionBuffer {
    /** What the heap needs for a version besides its key and its item. */
    private static final int OVERHEAD_BYTES = 128;

    /**
     * A buffered version. Table and hash decide nearly every comparison without reading the key.
     */
    private record Row(
            long table, long hash, Bytes key, long rank, long timestampMicros, Bytes item) {}

    private List<Row> rows = new ArrayList<>();
    private long sizeBytes;

    long sizeBytes() {
        return sizeBytes;
    }

    /** Adds versions of one rank. If the list has a key twice, the later version wins. */
    void add(TableId table, long rank, List<ItemVersion> versions) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            ItemVersion version = versions.get(i);
            Bytes key = SortedRunKey.of(table, version.key());
            Bytes item = Objects.requireNonNullElse(version.item(), Bytes.EMPTY);
            rows.add(
                    new Row(
                            table.value(),
                            version.key().hash(),
                            key,
                            rank,
                            version.timestampMicros(),
                            item));
            sizeBytes += OVERHEAD_BYTES + key.size() + item.size();
        }
    }

    /** Empties the buffer if it succeeds. A repeated call writes the same bytes. */
    SortedRun writeTo(SortedRunWriter writer, long nowMicros) throws IOException {
        rows.sort(VersionBuffer::compare);
        Row last = null;
        for (Row row : rows) {
            if (last == null || compare(last, row) != 0) {
                if (writer.isFull()) {
                    writer.flush();
                }
                writer.add(row.key(), row.rank(), row.timestampMicros(), row.item());
            }
            last = row;
        }
        SortedRun sortedRun = writer.finish(nowMicros);
        rows = new ArrayList<>();
        sizeBytes = 0;
        return sortedRun;
    }

    private static int compare(Row a, Row b) {
        if (a.table() != b.table()) {
            return Long.compareUnsigned(a.table(), b.table());
        }
        if (a.hash() != b.hash()) {
            return Long.compareUnsigned(a.hash(), b.hash());
        }
        int byKey = a.key().compareTo(b.key());
        return byKey != 0 ? byKey : Long.compare(b.rank(), a.rank());
    }
}
