package dev.stator.archive.parts;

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
import java.util.Optional;

/** Gathers the versions of one sort, and writes them as a sorted run. */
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

    private final List<Row> rows = new ArrayList<>();
    private long sizeBytes;
    private byte[] chunk = NO_CHUNK;
    private int chunkUsedBytes;

    /** Returns about the heap that these versions take in a buffer. */
    static long sizeOf(List<ItemVersion> versions) {
        long bytes = 0;
        for (ItemVersion version : versions) {
            bytes +=
                    OVERHEAD_BYTES
                            + version.key().bytes().size()
                            + Objects.requireNonNullElse(version.item(), Bytes.EMPTY).size();
        }
        return bytes;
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

    /**
     * Returns the sorted run, unless there is no version. A repeated call writes the same bytes.
     */
    Optional<SortedRun> writeTo(SortedRunWriter writer) throws IOException {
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
        return writer.finish();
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
