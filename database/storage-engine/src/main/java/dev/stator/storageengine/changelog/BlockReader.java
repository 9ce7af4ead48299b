package dev.stator.storageengine.changelog;

import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.RecordFormat.StoredHead;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the entries of a block. */
final class BlockReader {
    private BlockReader() {}

    /** Returns the block's entries or its gap marker, or null if the block is damaged. */
    static @Nullable List<ChangeLogEntry> read(DiskFile file, RecordFormat format, Block block)
            throws IOException {
        ByteBuffer bytes = ChangeFile.read(file, block.offset(), block.length());
        StoredHead found = format.head(bytes, 0, block.offset());
        if (found == null
                || found.bodyBytes() != block.length() - RecordFormat.HEAD_BYTES
                || !format.isIntact(found, bytes, RecordFormat.HEAD_BYTES)) {
            return null;
        }
        bytes.position(RecordFormat.HEAD_BYTES);
        if (!bytes.hasRemaining()) {
            return List.of(ChangeLogEntry.gapMarker(block.lastLsn(), found.head().newestMillis()));
        }
        return entries(bytes, block.afterLsn());
    }

    private static List<ChangeLogEntry> entries(ByteBuffer bytes, long blockAfterLsn) {
        List<ChangeLogEntry> entries = new ArrayList<>();
        long afterLsn = blockAfterLsn;
        Ballot ballot = Ballot.NONE;
        while (bytes.hasRemaining()) {
            ChangeLogEntry kept = EntryFormat.take(bytes, afterLsn, ballot);
            LogEntry entry = kept.entry();
            if (entry != null) {
                ballot = entry.ballot();
            }
            afterLsn = kept.lsn();
            entries.add(kept);
        }
        return entries;
    }
}
