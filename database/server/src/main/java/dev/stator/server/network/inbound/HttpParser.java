package dev.stator.server.network.inbound;

import io.netty.buffer.ByteBuf;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Divides the input of one connection into the heads and bodies of requests (RFC 9112). It takes
 * one step at a time, so its owner can stop between any two, and keeps nothing of a body.
 */
public final class HttpParser {
    /** It is far above any body's limit, and keeps the size from overflowing. */
    private static final long CHUNK_BYTES_MAX = Integer.MAX_VALUE;

    /** Receives the parts of requests. */
    public interface Listener {
        void onHead(HttpHead head);

        /** Takes the next bytes of the body, which are valid only during the call. */
        void onBody(ByteBuf part);

        void onEnd();
    }

    private enum State {
        HEAD,
        BODY,
        CHUNK_SIZE,
        CHUNK,
        CHUNK_END,
        TRAILERS
    }

    private final int requestLineBytesMax;
    private final int headerBytesMax;
    private final Listener listener;
    private final Lines chunkLine = new Lines();
    private State state = State.HEAD;

    /** Null unless a head or the trailers are being read. */
    private @Nullable HeadParser head;

    /** What is missing of the body, or of its present chunk. */
    private long bytesLeft;

    /**
     * @param requestLineBytesMax also bounds the line before a chunk
     * @param headerBytesMax bounds all headers together, and again the trailers
     */
    public HttpParser(int requestLineBytesMax, int headerBytesMax, Listener listener) {
        this.requestLineBytesMax = requestLineBytesMax;
        this.headerBytesMax = headerBytesMax;
        this.listener = listener;
    }

    /**
     * Consumes some of the input, which must not be empty, and at most up to the end of a request.
     * It must be given the rest of one buffer before the next buffer.
     */
    public void step(ByteBuf input) throws MalformedRequestException {
        switch (state) {
            case HEAD -> readHead(input);
            case BODY -> {
                if (readContent(input)) {
                    end();
                }
            }
            case CHUNK_SIZE -> readChunkSize(input);
            case CHUNK -> state = readContent(input) ? State.CHUNK_END : State.CHUNK;
            case CHUNK_END -> {
                if (chunkLine.read(input, 0)) {
                    state = State.CHUNK_SIZE;
                }
            }
            case TRAILERS -> {
                if (headParser().readHeaders(input)) {
                    end();
                }
            }
        }
    }

    private HeadParser headParser() {
        if (head == null) {
            head = new HeadParser(requestLineBytesMax, headerBytesMax);
        }
        return head;
    }

    private void readHead(ByteBuf input) throws MalformedRequestException {
        HttpHead read = headParser().readHead(input);
        if (read == null) {
            return;
        }
        head = null;
        bytesLeft = read.contentLength();
        state = read.isChunked() ? State.CHUNK_SIZE : State.BODY;
        listener.onHead(read);
        if (state == State.BODY && bytesLeft == 0) {
            end();
        }
    }

    /** Returns whether the body or the chunk is complete. */
    private boolean readContent(ByteBuf input) {
        int count = (int) Math.min(bytesLeft, input.readableBytes());
        bytesLeft -= count;
        listener.onBody(input.readSlice(count));
        return bytesLeft == 0;
    }

    private void readChunkSize(ByteBuf input) throws MalformedRequestException {
        if (!chunkLine.read(input, requestLineBytesMax)) {
            return;
        }
        byte[] line = chunkLine.bytes();
        int at = chunkLine.start();
        while (HexFormat.isHexDigit(line[at]) && bytesLeft <= CHUNK_BYTES_MAX) {
            bytesLeft = bytesLeft << 4 | HexFormat.fromHexDigit(line[at++]);
        }
        int rest = HeadParser.skipBlanks(line, at, chunkLine.end());
        if (at == chunkLine.start()
                || bytesLeft > CHUNK_BYTES_MAX
                || (rest < chunkLine.end() && line[rest] != ';')) {
            throw new MalformedRequestException("a chunk without a valid size");
        }
        chunkLine.clear();
        state = bytesLeft == 0 ? State.TRAILERS : State.CHUNK;
    }

    private void end() {
        head = null;
        state = State.HEAD;
        listener.onEnd();
    }
}
