package dev.stator.storageengine.wal;

import static dev.stator.storageengine.disk.DiskFile.PAGE_BYTES;

import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Appends frames to the last segment of the WAL.
 *
 * <p>It writes whole pages, and pads the last one with zeros. A partial page is written again with
 * the frames that follow. Its earlier bytes are the same, so a power failure during that write does
 * not harm them. The WAL therefore needs no page cache, which costs more than a third of the
 * processor time of a sync (three logs, 12 KiB a sync: 31 µs with it and 21 µs without).
 */
final class SegmentWriter {
    private static final byte[] NO_PAYLOAD = {};
    private static final byte[] ZERO_PAGE = new byte[PAGE_BYTES];
    private static final ByteBuffer ZEROS = pages(1 << 20).asReadOnlyBuffer();

    private final DiskFile file;
    private final long number;
    private final int preallocationBytes;
    private final FrameFormat format;

    /** Holds the last partial page, and the frames that follow it. */
    private final ByteBuffer buffer;

    private long bufferStart;
    private long written;

    /** The offset up to which the file has allocated blocks. */
    private long allocated;

    private SegmentWriter(DiskFile file, UUID node, long number, WriteBuffer writeBuffer) {
        this.file = file;
        this.number = number;
        this.preallocationBytes = writeBuffer.preallocationBytes();
        this.format = new FrameFormat(node, number);
        this.buffer = writeBuffer.buffer();
    }

    /**
     * Opens a segment for appends.
     *
     * @param end the offset of the next frame
     * @param writeBuffer belongs to the writer while it is in use
     */
    static SegmentWriter open(Disk disk, UUID node, long number, long end, WriteBuffer writeBuffer)
            throws IOException {
        String name = Segment.name(number);
        int begun = (int) (end % PAGE_BYTES);
        ByteBuffer buffer = writeBuffer.buffer().clear().limit(begun);
        long size;
        try (DiskFile file = disk.open(name)) {
            size = file.size();
            file.read(buffer, end - begun);
        }
        buffer.limit(buffer.capacity());
        SegmentWriter writer =
                new SegmentWriter(disk.openForPages(name), node, number, writeBuffer);
        writer.bufferStart = end - begun;
        writer.written = end;
        writer.allocated = size / PAGE_BYTES * PAGE_BYTES;
        return writer;
    }

    /** The buffer that one segment's writer passes on to the next. */
    record WriteBuffer(ByteBuffer buffer, int preallocationBytes) {
        static WriteBuffer of(WalOptions options) {
            // The extra page holds the partial page that precedes the new frames.
            return new WriteBuffer(
                    pages(options.writeBufferBytes() + PAGE_BYTES), options.preallocationBytes());
        }
    }

    private static ByteBuffer pages(int bytes) {
        int wholePages = Math.toIntExact(wholePages(bytes));
        return ByteBuffer.allocateDirect(wholePages + PAGE_BYTES)
                .alignedSlice(PAGE_BYTES)
                .slice(0, wholePages);
    }

    private static long wholePages(long bytes) {
        return (bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    }

    long number() {
        return number;
    }

    /** Returns the offset at which the next frame will be. */
    long end() {
        return bufferStart + buffer.position();
    }

    /** Appends a frame with the first bytes of an array as its payload. */
    void append(FrameKind kind, long groupId, byte[] payload, int length) throws IOException {
        if (buffer.remaining() < FrameFormat.HEADER_BYTES) {
            write();
        }
        format.putHeader(buffer, end(), new FrameFormat.Header(kind, groupId, length), payload);
        int from = 0;
        while (length - from > buffer.remaining()) {
            int part = buffer.remaining();
            buffer.put(payload, from, part);
            from += part;
            write();
        }
        buffer.put(payload, from, length - from);
    }

    void append(FrameKind kind, long number) throws IOException {
        append(kind, number, NO_PAYLOAD, 0);
    }

    /** Writes the new frames to the file, without a sync. */
    void write() throws IOException {
        long end = end();
        if (end == written) {
            return;
        }
        int length = buffer.position();
        int begun = length % PAGE_BYTES;
        int pages = (int) wholePages(length);
        buffer.limit(pages).put(ZERO_PAGE, 0, pages - length).flip();
        file.write(buffer, bufferStart);
        written = end;
        allocated = Math.max(allocated, bufferStart + pages);
        buffer.clear().put(0, buffer, length - begun, begun).position(begun);
        bufferStart = end - begun;
    }

    /** Makes durable what was appended. */
    void sync() throws IOException {
        write();
        preallocate();
        file.sync();
    }

    /** Ends the segment durably. */
    void seal() throws IOException {
        append(FrameKind.SEAL, number + 1);
        write();
        Invariants.check(
                written == end(), "a segment is truncated after its last frame", written, end());
        file.truncate(written);
        file.sync();
        file.close();
    }

    void close() throws IOException {
        file.close();
    }

    private void preallocate() throws IOException {
        // The following sync point must fit as well, so that it does not change the file's size.
        long needed = written + FrameFormat.HEADER_BYTES;
        if (preallocationBytes == 0 || needed <= allocated) {
            return;
        }
        long target =
                wholePages(
                        (needed + preallocationBytes - 1)
                                / preallocationBytes
                                * preallocationBytes);
        while (allocated < target) {
            int length = (int) Math.min(ZEROS.capacity(), target - allocated);
            file.write(ZEROS.slice(0, length), allocated);
            allocated += length;
        }
    }
}
