package dev.stator.server.monitoring.availability;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.MalformedEncodingException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The records of the history's files. Each has a magic number (4 bytes), a CRC32C of all that
 * follows (4), the length of its content (4), its second (8), and the content. Numbers are
 * big-endian. After damage a reader looks for the next magic number, so only the damaged records
 * are lost. Another format will have another magic number.
 */
final class HistoryFrames {
    private static final int MAGIC = 0xA5415631;
    private static final int CHECKSUM_AT = 4;
    private static final int LENGTH_AT = 8;
    private static final int SECOND_AT = 12;
    private static final int HEADER_BYTES = 20;

    interface Visitor {
        void record(long second, BinaryReader content);
    }

    private HistoryFrames() {}

    static byte[] of(long second, byte[] content) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + content.length);
        frame.putInt(MAGIC).putInt(0).putInt(content.length).putLong(second).put(content);
        return frame.putInt(CHECKSUM_AT, checksum(frame.array(), 0, content.length)).array();
    }

    /** Visits the intact records. Returns false if the bytes hold anything else. */
    static boolean read(byte[] bytes, Visitor visitor) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        boolean isIntact = true;
        int at = 0;
        while (bytes.length - at >= HEADER_BYTES) {
            int length = buffer.getInt(at + LENGTH_AT);
            if (buffer.getInt(at) != MAGIC
                    || length < 0
                    || length > bytes.length - at - HEADER_BYTES
                    || buffer.getInt(at + CHECKSUM_AT) != checksum(bytes, at, length)) {
                isIntact = false;
                at++;
                continue;
            }
            int from = at + HEADER_BYTES;
            try {
                visitor.record(
                        buffer.getLong(at + SECOND_AT),
                        new BinaryReader(bytes, from, from + length));
            } catch (MalformedEncodingException _) {
                isIntact = false;
            }
            at = from + length;
        }
        return isIntact && at == bytes.length;
    }

    private static int checksum(byte[] bytes, int at, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, at + LENGTH_AT, HEADER_BYTES - LENGTH_AT + length);
        return (int) crc.getValue();
    }
}
