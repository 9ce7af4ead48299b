package dev.stator.server.network.inbound;

import io.netty.buffer.ByteBuf;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Copies lines from the input into one array, which grows with them. A line ends with CR LF, and
 * has no other control character than the tab.
 */
final class Lines {
    /** The input is copied in steps of this size, which is enough for the head of most requests. */
    private static final int STEP_BYTES = 768;

    private static final byte[] EMPTY = {};
    private static final byte DELETE = 0x7f;
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] bytes = EMPTY;

    /** The bytes below it are consumed from the input, and checked. */
    private int consumed;

    /** The bytes below it are copied. Those from {@link #consumed} on are still in the input. */
    private int copied;

    private int start;
    private boolean isComplete = true;

    /** Returns the array that holds the lines. Reading another line may replace it. */
    byte[] bytes() {
        return bytes;
    }

    /** Returns where the last line begins. */
    int start() {
        return start;
    }

    /** Returns where the last line ends, before its CR. */
    int end() {
        return consumed - 2;
    }

    /** Gives the array up. It must be called before anything but lines is read from the input. */
    void clear() {
        bytes = EMPTY;
        consumed = 0;
        copied = 0;
    }

    /**
     * Consumes the input up to the end of the next line, or returns false if all of it is not
     * enough.
     *
     * @param bytesMax the length limit of the line, without its end
     */
    boolean read(ByteBuf input, int bytesMax) throws MalformedRequestException {
        if (isComplete) {
            isComplete = false;
            start = consumed;
        }
        while (!isComplete && input.isReadable()) {
            if (consumed == copied) {
                copy(input);
            }
            boolean followsCr = consumed > start && bytes[consumed - 1] == '\r';
            int at = followsCr ? consumed : firstControl(consumed);
            if (at < copied) {
                byte found = bytes[at++];
                if (followsCr ? found != '\n' : found != '\r' && found != '\t') {
                    throw new MalformedRequestException("a control character in a line");
                }
                isComplete = followsCr;
            }
            input.skipBytes(at - consumed);
            consumed = at;
            int endBytes = isComplete ? 2 : bytes[at - 1] == '\r' ? 1 : 0;
            if (consumed - start - endBytes > bytesMax) {
                throw new MalformedRequestException("the request line or the headers are too long");
            }
        }
        return isComplete;
    }

    private void copy(ByteBuf input) {
        int count = Math.min(input.readableBytes(), STEP_BYTES);
        if (copied + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, copied + count));
        }
        input.getBytes(input.readerIndex(), bytes, copied, count);
        copied += count;
    }

    /** Returns where the next control character is, or {@link #copied}. */
    private int firstControl(int from) {
        int at = from;
        for (; at + Long.BYTES <= copied; at += Long.BYTES) {
            long word = (long) LONGS.get(bytes, at);
            long found = below(word, ' ') | below(word ^ (EACH_BYTE * DELETE), 1);
            if (found != 0) {
                return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
            }
        }
        while (at < copied && (bytes[at] < 0 || bytes[at] >= ' ') && bytes[at] != DELETE) {
            at++;
        }
        return at;
    }

    /** Sets the top bit of the first byte that is below the bound, and of no earlier byte. */
    private static long below(long word, int bound) {
        return (word - EACH_BYTE * bound) & ~word & (EACH_BYTE << 7);
    }
}
