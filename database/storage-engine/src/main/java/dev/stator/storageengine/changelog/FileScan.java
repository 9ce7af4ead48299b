package dev.stator.storageengine.changelog;

import static dev.stator.storageengine.changelog.RecordFormat.HEAD_BYTES;

import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.RecordFormat.Head;
import dev.stator.storageengine.changelog.RecordFormat.Kind;
import dev.stator.storageengine.changelog.RecordFormat.StoredHead;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the contents of a change log file: from the index if the file is sealed, and otherwise
 * from all its records.
 *
 * <p>Invalid bytes in an open file are either a torn tail, from a flush that never ended, or damage
 * to durable data. A section is written only after the previous one was synced, and a synced record
 * follows each sync. So invalid bytes before either of these are damage, and the rest is a torn
 * tail. The last section may or may not have been synced, and counts if it is intact. Damage to the
 * last flush before a power failure cannot be distinguished from a torn tail.
 *
 * <p>Either its head or its section's index is enough to identify a damaged block.
 */
final class FileScan {
    private static final int SEARCH_BYTES = 256 << 10;
    private static final int WALK_BYTES = 4 << 10;

    private final DiskFile file;
    private final RecordFormat format;
    private final boolean sealed;
    private final long size;

    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;

    /** The sections by number. */
    private final SortedMap<Integer, ScannedSection> sections = new TreeMap<>();

    /** Everything up to this section was synced. */
    private int syncedSection;

    private boolean hasSkippedBytes;

    /** Whether the device has failed a read, which a torn write never causes. */
    private boolean unreadable;

    /** What was found of a section. */
    private static final class ScannedSection {
        /** The blocks by offset. */
        private final SortedMap<Long, Block> blocks = new TreeMap<>();

        /** The number of valid block heads. */
        private int heads;

        private boolean ended;

        /** Whether all its blocks are identified, damaged or not. */
        private boolean known;

        private long oldestMillis = Long.MAX_VALUE;
        private long newestMillis = Long.MIN_VALUE;
    }

    /**
     * What a file holds.
     *
     * @param clean whether nothing in it is damaged or torn, and all of it is durable: it may grow
     *     further
     * @param complete whether all blocks that were ever durable are identified
     * @param tornBytes the size of the torn tail
     */
    record Contents(ChangeFile file, boolean clean, boolean complete, long tornBytes) {}

    private FileScan(DiskFile file, RecordFormat format, boolean sealed) throws IOException {
        this.file = file;
        this.format = format;
        this.sealed = sealed;
        this.size = file.size();
    }

    static Contents scan(DiskFile file, ChangeFile.Name name, RecordFormat format)
            throws IOException {
        ChangeFile.checkVersion(file);
        FileScan scan = new FileScan(file, format, name.sealed());
        ChangeFile indexed = name.sealed() ? scan.byIndex(name) : null;
        return indexed != null ? new Contents(indexed, true, true, 0) : scan.byRecords(name);
    }

    /** Reads a sealed file's index. Returns null if the index or the file's end is damaged. */
    private @Nullable ChangeFile byIndex(ChangeFile.Name name) throws IOException {
        StoredHead end = headAt(size - HEAD_BYTES);
        if (end == null || end.head().kind() != Kind.SYNCED) {
            return null;
        }
        long offset = end.head().group();
        StoredHead found = headAt(offset);
        ByteBuffer body = found == null ? null : bodyOf(found, offset);
        if (body == null) {
            return null;
        }
        Head head = end.head();
        return new ChangeFile(
                name, 1, size, BlockIndex.decode(body), head.afterLsn(), head.newestMillis());
    }

    // ---- Records

    private Contents byRecords(ChangeFile.Name name) throws IOException {
        long offset = ChangeFile.HEADER_BYTES;
        int section = 1;
        while (offset < size) {
            StoredHead found = headAt(offset);
            if (found == null) {
                long next = nextRecord(offset + 1);
                if (next < 0) {
                    break;
                }
                skip(section, next - offset);
                offset = next;
            } else {
                section = found.head().section();
                take(found, offset);
                offset += HEAD_BYTES + found.bodyBytes();
            }
        }
        return result(name, Math.max(0, size - offset));
    }

    private void skip(int number, long bytes) {
        ScannedSection section = section(number);
        hasSkippedBytes = true;
        // If the skipped bytes have the size of the index, only the index is missing.
        section.known |= bytes == HEAD_BYTES + (long) section.heads * BlockIndex.BLOCK_BYTES;
    }

    private ScannedSection section(int number) {
        return sections.computeIfAbsent(number, _ -> new ScannedSection());
    }

    private void take(StoredHead found, long offset) throws IOException {
        Head head = found.head();
        ScannedSection section = section(head.section());
        section.newestMillis = Math.max(section.newestMillis, head.newestMillis());
        section.oldestMillis =
                Math.min(
                        section.oldestMillis,
                        head.kind() == Kind.BLOCK ? head.newestMillis() : head.afterLsn());
        int before = head.kind() == Kind.SYNCED || sealed ? head.section() : head.section() - 1;
        syncedSection = Math.max(syncedSection, before);
        switch (head.kind()) {
            case BLOCK -> {
                section.heads++;
                int length = HEAD_BYTES + found.bodyBytes();
                section.blocks.put(
                        offset,
                        new Block(head.group(), head.afterLsn(), head.lastLsn(), offset, length));
            }
            case INDEX -> {
                section.ended = true;
                section.known |= head.group() == section.heads;
                ByteBuffer body = bodyOf(found, offset);
                if (body != null) {
                    section.known = true;
                    BlockIndex index = BlockIndex.decode(body);
                    for (int i = 0; i < index.size(); i++) {
                        Block block = index.block(i);
                        section.blocks.put(block.offset(), block);
                    }
                }
            }
            case SYNCED -> {}
        }
    }

    private Contents result(ChangeFile.Name name, long tornBytes) throws IOException {
        int last = sealed ? 1 : syncedSection;
        ScannedSection unsynced = sections.get(last + 1);
        boolean torn = tornBytes > 0;
        if (unsynced != null) {
            if (isIntact(unsynced)) {
                last++;
            } else {
                torn = true;
            }
        }
        BlockIndex index = BlockIndex.EMPTY;
        boolean complete = !torn || !unreadable;
        long oldest = Long.MAX_VALUE;
        long newest = Long.MIN_VALUE;
        for (int number = 1; number <= last; number++) {
            ScannedSection section = sections.get(number);
            if (section == null) {
                complete = false;
                continue;
            }
            complete &= section.known;
            index = index.plus(inOrder(section));
            oldest = Math.min(oldest, section.oldestMillis);
            newest = Math.max(newest, section.newestMillis);
        }
        boolean clean =
                last > 0
                        && last == syncedSection
                        && !torn
                        && !hasSkippedBytes
                        && complete
                        && !sealed;
        return new Contents(
                new ChangeFile(name, last, size, index, oldest, newest),
                clean,
                complete,
                torn ? Math.max(1, tornBytes) : 0);
    }

    /** Builds a section's index. Blocks are written in index order, so their offsets sort them. */
    private static BlockIndex inOrder(ScannedSection section) {
        BlockIndex.Builder index = new BlockIndex.Builder();
        section.blocks.values().forEach(index::add);
        return index.build();
    }

    private boolean isIntact(ScannedSection section) throws IOException {
        if (!section.ended || !section.known) {
            return false;
        }
        for (Map.Entry<Long, Block> block : section.blocks.entrySet()) {
            StoredHead found = headAt(block.getKey());
            if (found == null || bodyOf(found, block.getKey()) == null) {
                return false;
            }
        }
        return true;
    }

    // ---- Bytes

    /** Returns the head at an offset whose body ends within the file, or null. */
    private @Nullable StoredHead headAt(long offset) throws IOException {
        if (offset < ChangeFile.HEADER_BYTES || !load(offset, HEAD_BYTES, WALK_BYTES)) {
            return null;
        }
        StoredHead found = format.head(window, (int) (offset - windowStart), offset);
        return found != null && found.bodyBytes() <= size - offset - HEAD_BYTES ? found : null;
    }

    /** Returns the body after a head, or null if it is damaged. */
    private @Nullable ByteBuffer bodyOf(StoredHead found, long offset) throws IOException {
        ByteBuffer body = read(offset + HEAD_BYTES, found.bodyBytes());
        return format.isIntact(found, body, 0) ? body : null;
    }

    /** Returns the offset of the next record, at any byte from an offset on, or -1. */
    private long nextRecord(long from) throws IOException {
        for (long offset = from; load(offset, HEAD_BYTES, SEARCH_BYTES); offset++) {
            if (RecordFormat.mayBegin(window, (int) (offset - windowStart))
                    && headAt(offset) != null) {
                return offset;
            }
        }
        return -1;
    }

    private boolean load(long offset, int length, int ahead) throws IOException {
        if (offset >= windowStart && offset + length <= windowStart + window.limit()) {
            return true;
        }
        if (offset + length > size) {
            return false;
        }
        window = read(offset, (int) Math.min(ahead, size - offset));
        windowStart = offset;
        return true;
    }

    private ByteBuffer read(long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        unreadable |= !ChangeFile.read(file, offset, bytes);
        return bytes;
    }
}
