package dev.stator.tools.floor;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * Answers one connection of the {@link BareServer} with the headers and bodies of a real server. It
 * assembles them as bytes, since a baseline must not allocate objects that a server can avoid.
 */
final class BareHandler extends ChannelInboundHandlerAdapter {
    private static final String KEY = "user000000000000";
    private static final int KEY_OFFSET = item().indexOf(KEY);
    private static final byte[] KEY_START = "\"user".getBytes(US_ASCII);
    private static final Set<String> WRITES =
            Set.of(
                    "DynamoDB_20120810.PutItem",
                    "DynamoDB_20120810.UpdateItem",
                    "DynamoDB_20120810.DeleteItem");
    private static final int FIELDS = 8;
    private static final int FIELD_SIZE_BYTES = 104;
    private static final int BODY_SIZE_BYTES_MAX = 4 << 10;
    private static final byte[] EMPTY = "{}".getBytes(US_ASCII);
    private static final byte[] ACTIVE =
            "{\"Table\":{\"TableStatus\":\"ACTIVE\"}}".getBytes(US_ASCII);

    /** The status line and the headers that all responses share. */
    private static final byte[] HEAD =
            """
            HTTP/1.1 200 OK\r
            x-amzn-RequestId: U1MQRBD587GG7RQBME1K3CUM83O558ODQRRU3PPQJ45CGEEFR39M\r
            date: Thu, 01 Jan 2026 00:00:00 GMT\r
            content-type: application/x-amz-json-1.0\r
            """
                    .getBytes(US_ASCII);

    /** The space that is reserved in front of a body for the headers. */
    private static final int HEAD_BYTES_MAX = 512;

    private final byte[] item;
    private final Optional<BareServer.Log> log;
    private final CRC32 crc = new CRC32();
    private final byte[] body = new byte[BODY_SIZE_BYTES_MAX];
    private int bodyLength;
    private String target = "";

    BareHandler(byte[] item, Optional<BareServer.Log> log) {
        this.item = item;
        this.log = log;
    }

    /** The answer to a GetItem, with a key that is to be replaced. */
    static String item() {
        StringBuilder text = new StringBuilder("{\"Item\":{\"pk\":{\"S\":\"" + KEY + "\"}");
        for (int i = 0; i < FIELDS; i++) {
            String value = "x".repeat(i < FIELDS - 1 ? FIELD_SIZE_BYTES : FIELD_SIZE_BYTES + 2);
            text.append(",\"field").append(i).append("\":{\"S\":\"").append(value).append("\"}");
        }
        return text.append("}}").toString();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
            target = String.valueOf(request.headers().get("X-Amz-Target"));
            bodyLength = 0;
        }
        if (message instanceof HttpContent content) {
            take(content.content());
            content.release();
        }
        if (message instanceof LastHttpContent) {
            if (log.isPresent() && WRITES.contains(target)) {
                log.get().append(Arrays.copyOf(body, bodyLength), answerOnceDurable(context));
            } else {
                context.write(answer(context), context.voidPromise());
            }
        }
    }

    /**
     * The benchmark has one request in flight on a connection, so nothing is answered out of order.
     */
    private BareLog.WriteCallback answerOnceDurable(ChannelHandlerContext context) {
        return new BareLog.WriteCallback() {
            @Override
            public void durable() {
                context.executor()
                        .execute(() ->
                                context.writeAndFlush(answer(context), context.voidPromise()));
            }

            @Override
            public void failed(String reason) {
                context.close();
            }
        };
    }

    private void take(ByteBuf part) {
        int length = Math.min(part.readableBytes(), body.length - bodyLength);
        part.readBytes(body, bodyLength, length);
        bodyLength += length;
    }

    private ByteBuf answer(ChannelHandlerContext context) {
        boolean read = target.endsWith(".GetItem");
        byte[] text = read ? item : target.endsWith(".DescribeTable") ? ACTIVE : EMPTY;
        ByteBuf answer = context.alloc().directBuffer(HEAD_BYTES_MAX + text.length);
        answer.setIndex(HEAD_BYTES_MAX, HEAD_BYTES_MAX).writeBytes(text);
        if (read) {
            putKey(answer);
        }
        crc.reset();
        crc.update(answer.nioBuffer());
        byte[] rest =
                ("content-length: "
                                + text.length
                                + "\r\nx-amz-crc32: "
                                + crc.getValue()
                                + "\r\n\r\n")
                        .getBytes(US_ASCII);
        int start = HEAD_BYTES_MAX - rest.length - HEAD.length;
        return answer.setBytes(start, HEAD).setBytes(start + HEAD.length, rest).readerIndex(start);
    }

    private void putKey(ByteBuf answer) {
        int start = 0;
        while (start < bodyLength - KEY.length() && !isKeyAt(start)) {
            start++;
        }
        if (start < bodyLength - KEY.length()) {
            answer.setBytes(answer.readerIndex() + KEY_OFFSET, body, start + 1, KEY.length());
        }
    }

    private boolean isKeyAt(int start) {
        for (int i = 0; i < KEY_START.length; i++) {
            if (body[start + i] != KEY_START[i]) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
