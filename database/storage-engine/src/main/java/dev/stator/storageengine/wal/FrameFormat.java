package dev.stator.storageengine.wal;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The format of a segment's frames, big-endian:
 *
 * <pre>
 *  0  CRC32C      4  over the node's identity, the segment number and the frame's offset (none of
 *                    which is stored in the frame), then over the rest of the frame
 *  4  length      4  of the payload, in bytes
 *  8  kind        1  see {@link FrameKind}
 *  9  zero        3
 * 12  group       8
 * 20  payload
 * </pre>
 *
 * <p>The checksum covers the frame's position, so bytes of an older file that appear in this one
 * (stale blocks, a wrong copy) are never valid frames here.
 */
final class FrameFormat {
    static final int HEADER_BYTES = 20;

    private static final int CHECKSUM_BYTES = 4;
    private static final int PREFIX_BYTES = 32;
    private static final int OFFSET_AT = 24;
    private static final long SYNC_POINT = (long) FrameKind.SYNC_POINT.code << 24;
    private static final long SEAL = (long) FrameKind.SEAL.code << 24;

    private final CRC32C crc = new CRC32C();
    // Holds node, segment and offset, then the header without its checksum, so that one CRC update
    // covers both.
    private final ByteBuffer head =
            ByteBuffer.allocate(PREFIX_BYTES + HEADER_BYTES - CHECKSUM_BYTES);

    FrameFormat(UUID node, long segment) {
        head.putLong(node.getMostSignificantBits())
                .putLong(node.getLeastSignificantBits())
                .putLong(segment);
    }

    /**
     * The fields of a frame's header.
     *
     * @param length the payload's size in bytes
     */
    record Header(FrameKind kind, long groupId, int length) {}

    /**
     * Puts the header of a frame that will be at the given offset of the segment.
     *
     * @param payload begins with the frame's payload
     */
    void putHeader(ByteBuffer target, long offset, Header frame, byte[] payload) {
        head.putLong(OFFSET_AT, offset)
                .putInt(PREFIX_BYTES, frame.length())
                .putInt(PREFIX_BYTES + 4, frame.kind().code << 24)
                .putLong(PREFIX_BYTES + 8, frame.groupId());
        crc.reset();
        crc.update(head.clear());
        crc.update(payload, 0, frame.length());
        target.putInt((int) crc.getValue());
        target.put(head.position(PREFIX_BYTES));
    }

    /**
     * Returns whether the bytes at an index of the buffer are a frame that belongs at the given
     * offset. The frame must lie in the buffer as a whole.
     */
    boolean isValid(ByteBuffer source, int index, int payloadLength, long offset) {
        head.putLong(OFFSET_AT, offset);
        head.put(PREFIX_BYTES, source, index + CHECKSUM_BYTES, HEADER_BYTES - CHECKSUM_BYTES);
        crc.reset();
        crc.update(head.clear());
        crc.update(source.slice(index + HEADER_BYTES, payloadLength));
        return (int) crc.getValue() == source.getInt(index);
    }

    /**
     * Returns whether a sync point or a seal may begin at an index, without verifying the checksum.
     */
    static boolean mayBeSyncPoint(ByteBuffer source, int index) {
        long lengthAndKind = source.getLong(index + 4);
        return lengthAndKind == SYNC_POINT || lengthAndKind == SEAL;
    }

    static int payloadLength(ByteBuffer source, int index) {
        return source.getInt(index + 4);
    }

    static byte kind(ByteBuffer source, int index) {
        return source.get(index + 8);
    }

    static long groupId(ByteBuffer source, int index) {
        return source.getLong(index + 12);
    }
}
