package dev.stator.storageengine.disk;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of the files of the WAL and the change log, {@value #BYTES} bytes, big-endian: magic
 * (8), format version (4), a flag (4: 0 or 1), identity of the node (16), number of the file (8),
 * zeros, and in the last 4 bytes a CRC32C of the rest.
 *
 * @param magic identifies the kind of file
 * @param flag has a meaning that depends on the kind
 */
public record FileHeader(long magic, int version, boolean flag, UUID node, long number) {
    public static final int BYTES = 64;

    private static final int CHECKSUM_AT = BYTES - 4;

    public ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(magic).putInt(version).putInt(flag ? 1 : 0);
        bytes.putLong(node.getMostSignificantBits()).putLong(node.getLeastSignificantBits());
        return bytes.putLong(number).putInt(CHECKSUM_AT, checksum(bytes)).clear();
    }

    /** Decodes a header, or returns null if the bytes fail its checksum. */
    public static @Nullable FileHeader decode(ByteBuffer bytes) {
        if (checksum(bytes) != bytes.getInt(CHECKSUM_AT)) {
            return null;
        }
        ByteBuffer fields = bytes.slice(0, CHECKSUM_AT);
        return new FileHeader(
                fields.getLong(),
                fields.getInt(),
                fields.getInt() != 0,
                new UUID(fields.getLong(), fields.getLong()),
                fields.getLong());
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, CHECKSUM_AT));
        return (int) crc.getValue();
    }
}
