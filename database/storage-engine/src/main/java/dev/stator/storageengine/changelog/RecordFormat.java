package dev.stator.storageengine.changelog;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of a change log's records, each a head and a body, big-endian:
 *
 * <pre>
 *  0  CRC32C    4  over the node's identity, the file and the offset (none of which is stored here),
 *                  then over the rest of the head
 *  4  magic     3  "SCL"
 *  7  kind      1  1 block, 2 index, 3 synced
 *  8  length    4  of the body, in bytes
 * 12  CRC32C    4  of the body
 * 16  section   4  counted from 1 in each file
 * 20  group     8  of a block; in an index the number of blocks; in a synced record the offset of the index
 * 28  after     8  the LSN before the first entry of a block; in an index the oldest time
 * 36  last      8  the LSN of the last entry of a block
 * 44  newest    8  wall clock of the newest entry, in milliseconds
 * 52  body
 * </pre>
 *
 * <p>The checksum covers the head's position, so bytes from another file or offset are not valid
 * here. One thread owns an instance.
 */
final class RecordFormat {
    static final int HEAD_BYTES = 52;

    /** The first bytes of every head after its checksum. */
    static final int MAGIC = 0x53434C00;

    private static final int CHECKSUM_BYTES = 4;
    private static final int PREFIX_BYTES = 32;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer checksumPrefix = ByteBuffer.allocate(PREFIX_BYTES);

    /** The type of a record. */
    enum Kind {
        /** Entries of one group. */
        BLOCK(1),
        /** The index of a section's blocks, which ends the section. */
        INDEX(2),
        /** The section had been synced when this was written. */
        SYNCED(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        static @Nullable Kind of(int code) {
            return switch (code) {
                case 1 -> BLOCK;
                case 2 -> INDEX;
                case 3 -> SYNCED;
                default -> null;
            };
        }
    }

    /** The fields of a head. Their meaning depends on the kind, as the format above shows. */
    record Head(
            Kind kind, int section, long group, long afterLsn, long lastLsn, long newestMillis) {}

    /** A head as found in a file. */
    record StoredHead(Head head, int bodyBytes, int bodyChecksum) {}

    /**
     * Creates the format for one file.
     *
     * @param file a number that is unique among the node's files
     */
    RecordFormat(UUID node, long file) {
        checksumPrefix
                .putLong(node.getMostSignificantBits())
                .putLong(node.getLeastSignificantBits())
                .putLong(file);
    }

    /**
     * Puts a head at an index of the buffer, in front of the body.
     *
     * @param offset where the head will be in the file
     */
    void putHead(ByteBuffer buffer, int index, int bodyBytes, long offset, Head head) {
        int bodyChecksum = bodyChecksum(buffer, index + HEAD_BYTES, bodyBytes);
        buffer.putInt(index + 4, MAGIC | head.kind().code)
                .putInt(index + 8, bodyBytes)
                .putInt(index + 12, bodyChecksum)
                .putInt(index + 16, head.section())
                .putLong(index + 20, head.group())
                .putLong(index + 28, head.afterLsn())
                .putLong(index + 36, head.lastLsn())
                .putLong(index + 44, head.newestMillis())
                .putInt(index, headChecksum(buffer, index, offset));
    }

    private int headChecksum(ByteBuffer buffer, int index, long offset) {
        checksumPrefix.putLong(PREFIX_BYTES - Long.BYTES, offset);
        crc.reset();
        crc.update(checksumPrefix.clear());
        crc.update(buffer.slice(index + CHECKSUM_BYTES, HEAD_BYTES - CHECKSUM_BYTES));
        return (int) crc.getValue();
    }

    private int bodyChecksum(ByteBuffer buffer, int index, int length) {
        crc.reset();
        crc.update(buffer.slice(index, length));
        return (int) crc.getValue();
    }

    /** Returns whether a head may begin at an index, judging only by its magic number. */
    static boolean mayBegin(ByteBuffer buffer, int index) {
        return (buffer.getInt(index + CHECKSUM_BYTES) & ~0xFF) == MAGIC;
    }

    /** Returns the head at an index of the buffer, or null if there is no valid one. */
    @Nullable StoredHead head(ByteBuffer buffer, int index, long offset) {
        Kind kind = Kind.of(buffer.get(index + 7));
        if (kind == null
                || !mayBegin(buffer, index)
                || buffer.getInt(index) != headChecksum(buffer, index, offset)) {
            return null;
        }
        Head head =
                new Head(
                        kind,
                        buffer.getInt(index + 16),
                        buffer.getLong(index + 20),
                        buffer.getLong(index + 28),
                        buffer.getLong(index + 36),
                        buffer.getLong(index + 44));
        return new StoredHead(head, buffer.getInt(index + 8), buffer.getInt(index + 12));
    }

    /** Returns whether a body matches its checksum. */
    boolean isIntact(StoredHead found, ByteBuffer buffer, int index) {
        return bodyChecksum(buffer, index, found.bodyBytes()) == found.bodyChecksum();
    }
}
