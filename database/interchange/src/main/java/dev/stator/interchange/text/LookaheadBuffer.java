package dev.stator.interchange.text;

import dev.stator.interchange.FilePosition;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Buffers a text for a reader that splits it into records, and tracks the line and column. Owned by
 * one thread.
 *
 * <p>The reader peeks ahead to find a record's end, copies the record, and then advances past it.
 * The buffer never exceeds {@link #RECORD_BYTES_MAX}. A longer record can only be streamed or
 * skipped.
 */
public final class LookaheadBuffer implements Closeable {
    /** An item of 400 KB takes six times as much where every byte is written as an escape. */
    public static final int RECORD_BYTES_MAX = 16 << 20;

    /** The text ends before the offset. */
    public static final int END = -1;

    /** The offset is further away than any record may reach. */
    public static final int TOO_FAR = -2;

    private static final int BUFFER_BYTES = 128 << 10;

    private final InputStream in;
    private final String file;
    private byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;
    private boolean isAtEnd;
    private long line = 1;
    private long column = 1;
    private boolean isAfterReturn;

    /** The rest of a record that was too long to hold; it is skipped unless the caller reads it. */
    private InputStream oversize = InputStream.nullInputStream();

    /**
     * @param in in UTF-8; closed with this buffer
     */
    public LookaheadBuffer(InputStream in, String file) {
        this.in = in;
        this.file = file;
    }

    /** Returns the byte at an offset from the position, {@link #END} or {@link #TOO_FAR}. */
    public int at(int offset) throws IOException {
        return offset < end - start ? buffer[start + offset] & 0xFF : fill(offset);
    }

    private int fill(int offset) throws IOException {
        if (offset >= RECORD_BYTES_MAX) {
            return TOO_FAR;
        }
        while (offset >= end - start) {
            if (isAtEnd) {
                return END;
            }
            if (end == buffer.length) {
                // Growing at half keeps the cost of moving the content linear.
                boolean grows = start < end / 2 && buffer.length < RECORD_BYTES_MAX;
                byte[] target = grows ? new byte[2 * buffer.length] : buffer;
                System.arraycopy(buffer, start, target, 0, end - start);
                buffer = target;
                end -= start;
                start = 0;
            }
            int read = in.read(buffer, end, buffer.length - end);
            isAtEnd = read < 0;
            end += Math.max(0, read);
        }
        return buffer[start + offset] & 0xFF;
    }

    /** Returns bytes that {@link #at} has reached. */
    public byte[] copy(int from, int to) {
        return Arrays.copyOfRange(buffer, start + from, start + to);
    }

    /** Consumes bytes that {@link #at} has reached. */
    public void advance(int bytes) {
        for (int i = start; i < start + bytes; i++) {
            byte b = buffer[i];
            if (b == '\r' || b == '\n') {
                line += b == '\n' && isAfterReturn ? 0 : 1;
                column = 1;
            } else if ((b & 0xC0) != 0x80) {
                column++;
            }
            isAfterReturn = b == '\r';
        }
        start += bytes;
    }

    public FilePosition position() {
        return new FilePosition(file, line, column);
    }

    /**
     * Returns the offset of the first byte that is no part of a record, or {@link #TOO_FAR}.
     *
     * @param isPart is asked about each byte in turn
     */
    public int measure(IntPredicate isPart) throws IOException {
        for (int offset = 0; ; offset++) {
            int c = at(offset);
            if (c == TOO_FAR) {
                return TOO_FAR;
            }
            if (c == END || !isPart.test(c)) {
                return offset;
            }
        }
    }

    /**
     * Streams a record that is too long to hold. The reader calls {@link #skipOversize} before it
     * uses the buffer again.
     */
    public InputStream streamOversize(IntPredicate isPart) {
        oversize = new OversizeStream(isPart);
        return oversize;
    }

    /** Consumes what is left of the record of {@link #streamOversize}. */
    public void skipOversize() throws IOException {
        while (oversize.skip(Long.MAX_VALUE) > 0) {
            // Each round consumes at least one byte.
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private final class OversizeStream extends InputStream {
        private final IntPredicate isPart;
        private boolean isFinished;

        OversizeStream(IntPredicate isPart) {
            this.isPart = isPart;
        }

        /** Returns how many of the next bytes belong to the record; 0 at its end. */
        private int reach(int limit) throws IOException {
            if (isFinished || at(0) == END) {
                return 0;
            }
            int most = Math.min(limit, end - start);
            int count = 0;
            while (count < most && isPart.test(buffer[start + count] & 0xFF)) {
                count++;
            }
            isFinished = count < most;
            return count;
        }

        @Override
        public long skip(long bytes) throws IOException {
            int count = reach(Math.clamp(bytes, 0, RECORD_BYTES_MAX));
            advance(count);
            return count;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = reach(length);
            System.arraycopy(buffer, start, target, offset, count);
            advance(count);
            return count == 0 && length > 0 ? -1 : count;
        }
    }
}
