package dev.stator.storagenode.vector;

import dev.stator.protocol.store.StoreRange;
import java.util.ArrayList;
import java.util.List;

/** Builds blocks from the rows that a search scans, up to a bound on their memory. */
final class BlockBuilder {
    /** At either bound the first half of the rows becomes a block, so that no tiny rest is left. */
    private static final int ROWS_MAX = 512;

    private static final int ENTRY_BYTES_MAX = 512 << 10;

    private final long availableBytes;
    private final List<VectorBlock> blocks = new ArrayList<>();
    private final List<VectorRow> rows = new ArrayList<>();
    private byte[] from = {};
    private long entryBytes;
    private long memoryBytes;

    BlockBuilder(long availableBytes) {
        this.availableBytes = availableBytes;
    }

    void beginScan(byte[] key) {
        from = key;
    }

    void add(VectorRow row) {
        if (memoryBytes < availableBytes) {
            rows.add(row);
            entryBytes += row.sizeBytes();
            if (rows.size() >= ROWS_MAX || (entryBytes >= ENTRY_BYTES_MAX && rows.size() > 1)) {
                build(rows.size() / 2, rows.get(rows.size() / 2).key());
            }
        }
    }

    /** Ends a scan that has delivered all rows below this key. */
    void endScan(byte[] to) {
        if (memoryBytes < availableBytes && !rows.isEmpty()) {
            build(rows.size(), to);
        }
        rows.clear();
    }

    private void build(int count, byte[] to) {
        VectorBlock block = new VectorBlock(new StoreRange(from, to), rows.subList(0, count));
        blocks.add(block);
        rows.subList(0, count).clear();
        from = to;
        entryBytes -= block.entryBytes();
        memoryBytes += block.memoryBytes();
    }

    List<VectorBlock> blocks() {
        return blocks;
    }

    long memoryBytes() {
        return memoryBytes;
    }
}
