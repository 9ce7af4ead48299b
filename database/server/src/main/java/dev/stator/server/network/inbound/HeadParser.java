package dev.stator.server.network.inbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the head of one request, or the trailers behind its chunks (RFC 9112, sections 2 to 5). */
final class HeadParser {
    private static final int HEADERS_USUAL = 12;
    private static final byte[] VERSION = "HTTP/1.".getBytes(ISO_8859_1);
    private static final boolean[] IS_TOKEN = tokenCharacters();

    private final Lines lines = new Lines();
    private int lineBytesLeft;
    private int headerBytesLeft;
    private int[] positions = new int[HEADERS_USUAL * Headers.POSITIONS];
    private int used;
    private boolean hasBegun;
    private @Nullable HttpMethod method;
    private String uri = "";
    private boolean isHttp10;

    HeadParser(int requestLineBytesMax, int headerBytesMax) {
        lineBytesLeft = requestLineBytesMax;
        headerBytesLeft = headerBytesMax;
    }

    private static boolean[] tokenCharacters() {
        boolean[] isToken = new boolean[1 << Byte.SIZE];
        for (char c = '!'; c <= '~'; c++) {
            isToken[c] = "\"(),/:;<=>?@[\\]{}".indexOf(c) < 0;
        }
        return isToken;
    }

    /** Consumes the input up to the end of the head. Returns null if all of it is not enough. */
    @Nullable HttpHead readHead(ByteBuf input) throws MalformedRequestException {
        if (method == null) {
            if (!skipLineEnds(input) || !lines.read(input, lineBytesLeft)) {
                return null;
            }
            method = parseRequestLine(lines.bytes(), lines.start(), lines.end());
        }
        HttpMethod known = method;
        return readHeaders(input)
                ? new HttpHead(known, uri, isHttp10, new Headers(lines.bytes(), positions, used))
                : null;
    }

    /** Skips what some clients send after a body, and returns whether the request has begun. */
    private boolean skipLineEnds(ByteBuf input) throws MalformedRequestException {
        while (!hasBegun && input.isReadable()) {
            byte next = input.getByte(input.readerIndex());
            if (next != '\r' && next != '\n') {
                hasBegun = true;
            } else if (--lineBytesLeft < 0) {
                throw new MalformedRequestException("too many empty lines");
            } else {
                input.skipBytes(1);
            }
        }
        return hasBegun;
    }

    /** Consumes the input up to the next empty line. Returns false if all of it is not enough. */
    boolean readHeaders(ByteBuf input) throws MalformedRequestException {
        while (lines.read(input, headerBytesLeft)) {
            int start = lines.start();
            int end = lines.end();
            if (start == end) {
                return true;
            }
            headerBytesLeft -= end - start;
            if (isBlank(lines.bytes()[start])) {
                unfold(lines.bytes(), start, end);
            } else {
                parseHeader(lines.bytes(), start, end);
            }
        }
        return false;
    }

    private HttpMethod parseRequestLine(byte[] line, int start, int lineEnd)
            throws MalformedRequestException {
        int end = trimEnd(line, start, lineEnd);
        int methodEnd = tokenEnd(line, start, end);
        int uriStart = skipBlanks(line, methodEnd, end);
        int uriEnd = uriStart;
        while (uriEnd < end && !isBlank(line[uriEnd])) {
            uriEnd++;
        }
        int version = skipBlanks(line, uriEnd, end);
        int minor = end - 1;
        if (methodEnd == start
                || uriStart == methodEnd
                || version > minor
                || !Arrays.equals(line, version, minor, VERSION, 0, VERSION.length)
                || line[minor] < '0'
                || line[minor] > '9') {
            throw new MalformedRequestException("no request line of HTTP/1.1");
        }
        uri = new String(line, uriStart, uriEnd - uriStart, ISO_8859_1);
        isHttp10 = line[minor] == '0';
        return HttpMethod.valueOf(new String(line, start, methodEnd - start, ISO_8859_1));
    }

    private void parseHeader(byte[] line, int start, int end) throws MalformedRequestException {
        int colon = tokenEnd(line, start, end);
        if (colon == start || line[colon] != ':') {
            throw new MalformedRequestException("a header without a valid name");
        }
        if (used == positions.length) {
            positions = Arrays.copyOf(positions, 2 * used);
        }
        int value = skipBlanks(line, colon + 1, end);
        positions[used++] = start;
        positions[used++] = colon;
        positions[used++] = value;
        positions[used++] = trimEnd(line, value, end);
    }

    /** Appends a line that begins with a blank to the last value, after one space. */
    private void unfold(byte[] line, int start, int end) throws MalformedRequestException {
        if (used == 0) {
            throw new MalformedRequestException("a header begins with a blank");
        }
        int from = skipBlanks(line, start, end);
        int length = trimEnd(line, from, end) - from;
        int valueEnd = positions[used - 1];
        if (length > 0 && valueEnd > positions[used - 2]) {
            line[valueEnd++] = ' ';
        }
        System.arraycopy(line, from, line, valueEnd, length);
        positions[used - 1] = valueEnd + length;
    }

    private static int tokenEnd(byte[] line, int from, int end) {
        int at = from;
        while (at < end && IS_TOKEN[Byte.toUnsignedInt(line[at])]) {
            at++;
        }
        return at;
    }

    static int skipBlanks(byte[] line, int from, int end) {
        int at = from;
        while (at < end && isBlank(line[at])) {
            at++;
        }
        return at;
    }

    private static int trimEnd(byte[] line, int from, int end) {
        int at = end;
        while (at > from && isBlank(line[at - 1])) {
            at--;
        }
        return at;
    }

    private static boolean isBlank(byte c) {
        return c == ' ' || c == '\t';
    }
}
