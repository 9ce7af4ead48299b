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
     * Items are copied into chunks, which double up to this size. G1 does not move so large an
     * array. It would copy items that stand alone, twice, while the process pauses. The room for
     * the array's header saves a region of the heap.
     */
    private static final int CHUNK_BYTES_MAX = (4 << 20) - 64;

    private static final byte[] NO_CHUNK = {};

    /**
     * A buffered version. Table and hash decide nearly every comparison without reading the key.
     */
    @SuppressWarnings("ArrayRecordComponent") // Rows are compared by key and rank.
    private record Row(
            long table,
            long hash,
            Bytes key,
            long rank,
            long timestampMicros,
            byte[] chunk,
            int itemAt,
            int itemBytes) {
        Bytes item() {
            return Bytes.copyOf(chunk, itemAt, itemAt + itemBytes);
        }
    }

    private List<Row> rows = new ArrayList<>();
    private long sizeBytes;
    private byte[] chunk = NO_CHUNK;
    private int chunkUsedBytes;

    long sizeBytes() {
        return sizeBytes;
    }

    /** Adds versions of one rank. If the list has a key twice, the later version wins. */
    void add(TableId table, long rank, List<ItemVersion> versions) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            ItemVersion version = versions.get(i);
            Bytes key = SortedRunKey.of(table, version.key());
            Bytes item = Objects.requireNonNullElse(version.item(), Bytes.EMPTY);
            int itemAt = copyToChunk(item);
            rows.add(
                    new Row(
                            table.value(),
                            version.key().hash(),
                            key,
                            rank,
                            version.timestampMicros(),
                            chunk,
                            itemAt,
                            item.size()));
            sizeBytes += OVERHEAD_BYTES + key.size() + item.size();
        }
    }

    /** Returns where the item begins in the chunk that is now the current one. */
    private int copyToChunk(Bytes item) {
        if (item.size() > chunk.length - chunkUsedBytes) {
            chunk = new byte[Math.max(item.size(), (int) Math.min(sizeBytes, CHUNK_BYTES_MAX))];
            chunkUsedBytes = 0;
        }
        System.arraycopy(item.unsafeArray(), 0, chunk, chunkUsedBytes, item.size());
        chunkUsedBytes += item.size();
        return chunkUsedBytes - item.size();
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
        chunk = NO_CHUNK;
        chunkUsedBytes = 0;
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
