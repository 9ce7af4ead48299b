package dev.stator.server.endpoint.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Arrays;

/**
 * Writes the heads of responses (RFC 9112), one at a time, into a reused array. Names and values
 * contain no line ends: they are the server's own, or have passed the validating decoder. Owned by
 * one event loop.
 */
final class ResponseHead {
    /** The free space before a body, which is enough for nearly all heads. */
    static final int RESERVED_BYTES = 512;

    private static final byte[] OK = statusLine(HttpResponseStatus.OK);
    private static final byte[] LINE_END = ascii("\r\n");
    private static final int DIGITS_MAX = 20;

    private byte[] bytes = new byte[RESERVED_BYTES];
    private int length;

    /** Returns the bytes of a text, one for each character. */
    static byte[] ascii(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static byte[] statusLine(HttpResponseStatus status) {
        return ascii("HTTP/1.1 " + status + "\r\n");
    }

    void begin(HttpResponseStatus status) {
        length = 0;
        append(status.equals(HttpResponseStatus.OK) ? OK : statusLine(status));
    }

    /** Appends a header. The name must end in a colon and a space. */
    void header(byte[] name, byte[] value) {
        append(name);
        append(value);
        append(LINE_END);
    }

    /** Appends a header with a non-negative number. */
    void header(byte[] name, long value) {
        append(name);
        ensureCapacity(DIGITS_MAX);
        int digits = 1;
        for (long rest = value / 10; rest > 0; rest /= 10) {
            digits++;
        }
        long rest = value;
        for (int at = length + digits - 1; at >= length; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
        append(LINE_END);
    }

    /**
     * Ends the head and returns it with the body: in one buffer, if the head fits before the body.
     */
    ByteBuf inFrontOf(ByteBuf body) {
        append(LINE_END);
        int start = body.readerIndex() - length;
        if (start < 0) {
            return Unpooled.wrappedBuffer(
                    Unpooled.wrappedBuffer(Arrays.copyOf(bytes, length)), body);
        }
        body.setBytes(start, bytes, 0, length);
        return body.readerIndex(start);
    }

    private void append(byte[] text) {
        ensureCapacity(text.length);
        System.arraycopy(text, 0, bytes, length, text.length);
        length += text.length;
    }

    private void ensureCapacity(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
        }
    }
}
