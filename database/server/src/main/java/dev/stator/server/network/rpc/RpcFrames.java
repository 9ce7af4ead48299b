package dev.stator.server.network.rpc;

import dev.stator.protocol.encoding.FrameChecksum;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * The frames of a connection: length of the content (4 bytes), CRC32C of kind and content (4
 * bytes), kind (1 byte), content. The first one that a connecting node sends is its {@link
 * RpcHandshake}. A frame that is too long or damaged closes the connection: the boundaries of later
 * frames cannot be trusted.
 *
 * <p>A message that is longer than a frame goes in parts, and whole messages may come between its
 * parts, so that a snapshot does not hold a heartbeat back.
 */
final class RpcFrames {
    /** The longest content of one frame. */
    static final int CONTENT_BYTES_MAX = 64 << 10;

    /**
     * The size limit of a message. It exceeds the largest real message, which is a full chunk of
     * entries plus one item.
     */
    static final int MESSAGE_BYTES_MAX = 16 << 20;

    static final int HEADER_BYTES = 9;

    /** A message or handshake that fits one frame. */
    static final int WHOLE = 0;

    /** A part of a message; more follow. */
    static final int PART = 1;

    static final int LAST_PART = 2;

    /**
     * A keep-alive. From the connecting end it may carry a {@linkplain WallClocks#readingFor clock
     * reading}, and from the other end the answer to one. Earlier versions ignore the answers.
     */
    static final int KEEP_ALIVE = 3;

    /** The handshake was refused; the content is the reason, in UTF-8. */
    static final int REFUSED = 4;

    /**
     * The handshake was accepted; messages may follow. The content is {@link
     * AnnouncedLevels.LevelsFrame}.
     */
    static final int ACCEPTED = 5;

    /** The handshake was refused because the sender runs on a stale copy of its data directory. */
    static final int STALE_COPY = 6;

    /**
     * The feature levels of the connecting end. They are sent before all messages, and again when a
     * higher level comes into force, but only to a node that has announced its own.
     */
    static final int LEVELS = 7;

    /**
     * The receiving end is about to stop, and wants no more messages. It is sent only to nodes that
     * support it.
     */
    static final int STOPPING = 8;

    /** The answer to {@link #STOPPING}: all messages have been sent. */
    static final int LAST = 9;

    /** The handshake was refused since another process runs as the sender's node. */
    static final int DUPLICATE = 10;

    private static final int KIND_MAX = DUPLICATE;

    /** The first two bytes of a TLS connection: the record's type and major version. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final byte[] EMPTY = {};

    private RpcFrames() {}

    /** A frame as it was received. */
    record Frame(int kind, byte[] content) {}

    static ByteBuf whole(ChannelHandlerContext ctx, byte[] content) {
        return of(ctx.alloc(), WHOLE, content);
    }

    static ByteBuf of(ByteBufAllocator allocator, int kind, byte[] content) {
        ByteBuf target = allocator.buffer(HEADER_BYTES + content.length);
        append(target, kind, content);
        return target;
    }

    /** Returns a frame without content. */
    static ByteBuf signal(ByteBufAllocator allocator, int kind) {
        ByteBuf target = allocator.buffer(HEADER_BYTES);
        append(target, kind, EMPTY);
        return target;
    }

    static void append(ByteBuf target, int kind, byte[] content) {
        append(target, kind, content, 0, content.length);
    }

    static void append(ByteBuf target, int kind, byte[] content, int from, int length) {
        target.writeInt(length)
                .writeInt(FrameChecksum.of(kind, content, from, length))
                .writeByte(kind)
                .writeBytes(content, from, length);
    }

    /** Splits the byte stream into frames, and verifies them. */
    static final class Decoder extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < HEADER_BYTES) {
                return;
            }
            int length = in.getInt(in.readerIndex());
            if (length < 0 || length > CONTENT_BYTES_MAX) {
                throw new BadFrameException(
                        length >>> 16 == TLS_HANDSHAKE
                                ? "TLS, for which nothing is configured here (rpcTls)"
                                : "a frame of " + Integer.toUnsignedString(length) + " bytes");
            }
            if (in.readableBytes() < HEADER_BYTES + length) {
                return;
            }
            in.skipBytes(Integer.BYTES);
            int expected = in.readInt();
            int kind = in.readUnsignedByte();
            byte[] content = new byte[length];
            in.readBytes(content);
            if (FrameChecksum.of(kind, content, 0, length) != expected) {
                throw new BadFrameException("a frame with a wrong checksum");
            }
            if (kind > KIND_MAX) {
                throw new BadFrameException("a frame of unknown kind " + kind);
            }
            out.add(new Frame(kind, content));
        }
    }

    /** The connection carries bytes that are not frames, or frames that violate the protocol. */
    static final class BadFrameException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        BadFrameException(String message) {
            super(message, null, false, false);
        }
    }
}
