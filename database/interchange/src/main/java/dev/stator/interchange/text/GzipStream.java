package dev.stator.interchange.text;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipException;

/**
 * Decompresses all members of a gzip file (RFC 1952). Only zeros and line ends may follow the last
 * one. A file that is cut short gives an {@link EOFException}, and other damage a {@link
 * ZipException}.
 *
 * <p>The JDK's stream takes a damaged header of a later member for the end of the file, and calls
 * itself once for each empty member.
 */
public class GzipStream extends InputStream {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int DEFLATE = 8;
    private static final int HAS_CHECKSUM = 2;
    private static final int HAS_EXTRA = 4;
    private static final int HAS_NAME = 8;
    private static final int HAS_COMMENT = 16;
    private static final int RESERVED = 0xE0;

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final ByteBuffer input = ByteBuffer.wrap(buffer).limit(0);
    private final Inflater inflater = new Inflater(true);

    /** Covers first a member's header, then its content. */
    private final CRC32 checksum = new CRC32();

    private long filledBytes;
    private boolean isInMember;

    /**
     * @param in is closed with this stream
     */
    public GzipStream(InputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = 0;
        while (count == 0 && length > 0) {
            if (!isInMember && !beginMember()) {
                return -1;
            }
            requireInput();
            inflater.setInput(input);
            try {
                count = inflater.inflate(target, offset, length);
            } catch (DataFormatException e) {
                throw new ZipException(e.getMessage());
            }
            checksum.update(target, offset, count);
            if (count == 0 && inflater.finished()) {
                endMember();
            }
        }
        return count;
    }

    /** Reads a header, or returns false at the end of the file. */
    private boolean beginMember() throws IOException {
        long start = filledBytes - input.remaining();
        boolean isPadded = false;
        while (hasInput() && "\0\r\n".indexOf(buffer[input.position()]) >= 0) {
            input.get();
            isPadded = true;
        }
        if (start > 0 && !hasInput()) {
            return false;
        }
        checksum.reset();
        boolean hasMagic =
                !isPadded && number(1) == 0x1F && number(1) == 0x8B && number(1) == DEFLATE;
        long flags = hasMagic ? number(1) : RESERVED;
        if ((flags & RESERVED) != 0) {
            throw new ZipException(
                    start == 0
                            ? "Not in GZIP format"
                            : "the bytes from offset " + start + " on are not in gzip format");
        }
        number(6); // The time, the level and the operating system.
        for (long left = (flags & HAS_EXTRA) == 0 ? 0 : number(2); left > 0; left--) {
            number(1);
        }
        for (int texts = Long.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; ) {
            texts -= number(1) == 0 ? 1 : 0;
        }
        if ((flags & HAS_CHECKSUM) != 0) {
            expect(checksum.getValue(), 2, "checksum of a header");
        }
        checksum.reset();
        inflater.reset();
        isInMember = true;
        return true;
    }

    private void endMember() throws IOException {
        expect(checksum.getValue(), 4, "checksum");
        expect(inflater.getBytesWritten(), 4, "length");
        isInMember = false;
    }

    private void expect(long value, int bytes, String field) throws IOException {
        if (number(bytes) != value % (1L << (Byte.SIZE * bytes))) {
            throw new ZipException(
                    "wrong " + field + " before offset " + (filledBytes - input.remaining()));
        }
    }

    /** Reads an unsigned little-endian number. */
    private long number(int bytes) throws IOException {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            requireInput();
            byte next = input.get();
            checksum.update(next);
            value |= (next & 0xFFL) << (Byte.SIZE * i);
        }
        return value;
    }

    private void requireInput() throws IOException {
        if (!hasInput()) {
            throw new EOFException("cut short after " + filledBytes + " bytes");
        }
    }

    private boolean hasInput() throws IOException {
        if (!input.hasRemaining()) {
            input.clear().limit(Math.max(0, in.read(buffer, 0, buffer.length)));
            filledBytes += input.remaining();
        }
        return input.hasRemaining();
    }

    @Override
    public void close() throws IOException {
        inflater.end();
        in.close();
    }
}
