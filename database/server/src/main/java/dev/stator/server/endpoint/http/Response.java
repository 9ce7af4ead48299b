package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * A response that waits to be sent: its body, status and headers. Owned by one event loop.
 *
 * <p>The head is encoded on sending, because only then is it known whether the connection stays
 * open. It goes into the free space before the body, so that the socket gets a single buffer.
 */
final class Response {
    private static final byte[] SERVER = ascii("server: ");
    private static final byte[] SERVER_NAME = ascii("Server");
    private static final byte[] REQUEST_ID = ascii("x-amzn-RequestId: ");
    private static final byte[] CONTENT_LENGTH = ascii("content-length: ");
    private static final byte[] DATE = ascii("date: ");
    private static final byte[] CRC32_HEADER = ascii("x-amz-crc32: ");
    private static final byte[] CONNECTION = ascii("connection: ");

    /** The values of the Connection header. */
    enum ConnectionHeader {
        /** No header is sent. The connection stays open, which is the default of HTTP/1.1. */
        OPEN(""),
        KEEP_ALIVE("keep-alive"),
        CLOSE("close");

        @SuppressWarnings("ImmutableEnumChecker") // Never changed.
        private final byte[] value;

        ConnectionHeader(String value) {
            this.value = ascii(value);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Header(byte[] name, byte[] value) {}

    private final HttpResponseStatus status;
    private final RequestId requestId;
    private final ByteBuf body;
    private final int bodyBytes;
    private final List<Header> headers = new ArrayList<>(2);
    private boolean withChecksum;
    private boolean withoutBody;

    /**
     * @param body has {@link ResponseHead#RESERVED_BYTES} of free space before it. The response
     *     takes ownership of it
     */
    Response(HttpResponseStatus status, RequestId requestId, ByteBuf body) {
        this.status = status;
        this.requestId = requestId;
        this.body = body;
        this.bodyBytes = body.readableBytes();
    }

    /** Adds a header; see {@link ResponseHead#header(byte[], byte[])}. */
    Response with(byte[] name, byte[] value) {
        headers.add(new Header(name, value));
        return this;
    }

    /** Adds the checksum of the body as it is sent: clients compare before they decompress. */
    Response withChecksum() {
        withChecksum = true;
        return this;
    }

    /** Answers HEAD: the head describes the body, which is not sent. */
    Response withoutBody() {
        withoutBody = true;
        return this;
    }

    HttpResponseStatus status() {
        return status;
    }

    int bodyBytes() {
        return bodyBytes;
    }

    /** Frees the body of a response that is not sent. */
    void discard() {
        body.release();
    }

    /** Returns the head and the body for the wire. The caller must release the buffer. */
    ByteBuf encode(ResponseHead head, HttpDate date, ConnectionHeader connection) {
        head.begin(status);
        head.header(SERVER, SERVER_NAME);
        head.header(REQUEST_ID, requestId.ascii());
        head.header(CONTENT_LENGTH, bodyBytes);
        head.header(DATE, date.now());
        for (int i = 0; i < headers.size(); i++) {
            head.header(headers.get(i).name, headers.get(i).value);
        }
        if (withChecksum) {
            head.header(CRC32_HEADER, checksum());
        }
        if (connection != ConnectionHeader.OPEN) {
            head.header(CONNECTION, connection.value);
        }
        return head.inFrontOf(withoutBody ? body.writerIndex(body.readerIndex()) : body);
    }

    private long checksum() {
        CRC32 crc = new CRC32();
        if (body.nioBufferCount() > 1) {
            for (ByteBuffer chunk : body.nioBuffers()) {
                crc.update(chunk);
            }
        } else if (body.isReadable()) {
            crc.update(body.nioBuffer());
        }
        return crc.getValue();
    }
}
