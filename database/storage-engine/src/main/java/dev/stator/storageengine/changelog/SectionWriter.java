package dev.stator.storageengine.changelog;

import dev.stator.replication.Ballot;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.RecordFormat.Head;
import dev.stator.storageengine.changelog.RecordFormat.Kind;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a section of a file: blocks in the order of their groups, and their index. A block ends at
 * the end of its group, at its size limit, and before a gap.
 */
final class SectionWriter {
    /** A block ends once it has reached this size. */
    private static final int BLOCK_BYTES = 64 << 10;

    private static final int WRITE_BYTES = 512 << 10;

    /** Most flushes write a small section, so the buffer begins small and grows. */
    private static final int FIRST_BUFFER_BYTES = 4 << 10;

    private final DiskFile file;
    private final RecordFormat format;
    private final int number;
    private final BlockIndex.Builder index = new BlockIndex.Builder();

    /** The bytes that are not written yet, and their offset in the file. */
    private ByteBuffer buffer = ByteBuffer.allocate(FIRST_BUFFER_BYTES);

    private long bufferOffset;

    // ---- The block that is being filled, which begins at an index of the buffer

    private boolean filling;
    private int blockAt;
    private long group;
    private long afterLsn;
    private long lastLsn;
    private long blockNewestMillis;
    private Ballot ballot = Ballot.NONE;

    private int blocks;
    private long oldestMillis = Long.MAX_VALUE;
    private long newestMillis = Long.MIN_VALUE;

    SectionWriter(DiskFile file, RecordFormat format, int number, long offset) {
        this.file = file;
        this.format = format;
        this.number = number;
        this.bufferOffset = offset;
    }

    /**
     * A section that was written.
     *
     * @param end the offset after it
     */
    record Section(
            BlockIndex index, long indexOffset, long end, long oldestMillis, long newestMillis) {}

    /** Appends the next entry of a group, which is the current one or comes after it. */
    void add(long ofGroup, ChangeLogEntry entry) throws IOException {
        boolean continues =
                filling
                        && group == ofGroup
                        && lastLsn == entry.afterLsn()
                        && buffer.position() - blockAt < BLOCK_BYTES;
        if (!continues) {
            endBlock();
            beginBlock(ofGroup, entry.afterLsn());
        }
        if (entry.entry() != null) {
            int payloadBytes = entry.entry().payload().length;
            reserve(EntryFormat.OVERHEAD_BYTES_MAX + payloadBytes);
            EntryFormat.put(buffer, entry.entry(), entry.writtenMillis(), ballot);
            ballot = entry.entry().ballot();
        }
        lastLsn = entry.lsn();
        blockNewestMillis = Math.max(blockNewestMillis, entry.writtenMillis());
        oldestMillis = Math.min(oldestMillis, entry.writtenMillis());
        newestMillis = Math.max(newestMillis, entry.writtenMillis());
    }

    private void beginBlock(long ofGroup, long after) {
        filling = true;
        group = ofGroup;
        afterLsn = after;
        blockNewestMillis = Long.MIN_VALUE;
        ballot = Ballot.NONE;
        beginRecord();
    }

    private void beginRecord() {
        reserve(RecordFormat.HEAD_BYTES);
        blockAt = buffer.position();
        buffer.position(blockAt + RecordFormat.HEAD_BYTES);
    }

    private void endBlock() throws IOException {
        if (filling) {
            filling = false;
            blocks++;
            long offset = bufferOffset + blockAt;
            int length = buffer.position() - blockAt;
            index.add(new Block(group, afterLsn, lastLsn, offset, length));
            endRecord(new Head(Kind.BLOCK, number, group, afterLsn, lastLsn, blockNewestMillis));
        }
    }

    private void endRecord(Head head) throws IOException {
        int bodyBytes = buffer.position() - blockAt - RecordFormat.HEAD_BYTES;
        format.putHead(buffer, blockAt, bodyBytes, bufferOffset + blockAt, head);
        if (buffer.position() >= WRITE_BYTES) {
            write();
        }
    }

    private void reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int needed = Math.addExact(buffer.position(), bytes);
            int grown = (int) Math.min(4L * needed, 2 * WRITE_BYTES);
            buffer = ByteBuffer.allocate(Math.max(needed, grown)).put(buffer.flip());
        }
    }

    private void write() throws IOException {
        buffer.flip();
        int length = buffer.remaining();
        file.write(buffer, bufferOffset);
        bufferOffset += length;
        buffer.clear();
    }

    /** Ends the section; it is durable once the file is synced. */
    Section end() throws IOException {
        endBlock();
        BlockIndex built = index.build();
        long indexOffset = bufferOffset + buffer.position();
        beginRecord();
        reserve(blocks * BlockIndex.BLOCK_BYTES);
        built.encode(buffer);
        endRecord(new Head(Kind.INDEX, number, blocks, oldestMillis, 0, newestMillis));
        write();
        return new Section(built, indexOffset, bufferOffset, oldestMillis, newestMillis);
    }

    /**
     * Appends the record that declares a section synced. That record need not be synced itself.
     *
     * @return the offset after it
     */
    long markSynced(Section section) throws IOException {
        beginRecord();
        endRecord(
                new Head(
                        Kind.SYNCED,
                        number,
                        section.indexOffset(),
                        section.oldestMillis(),
                        0,
                        section.newestMillis()));
        write();
        return bufferOffset;
    }
}
