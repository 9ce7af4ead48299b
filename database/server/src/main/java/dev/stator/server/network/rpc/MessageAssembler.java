package dev.stator.server.network.rpc;

import dev.stator.server.network.rpc.RpcFrames.BadFrameException;
import dev.stator.server.network.rpc.RpcFrames.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles long messages from their frames, one message at a time. The connection's event loop
 * owns it.
 */
final class MessageAssembler {
    private final List<byte[]> parts = new ArrayList<>();
    private int size;

    /**
     * Adds a frame that carries a message or a part of one.
     *
     * @return the message that is complete now, if any
     */
    byte @Nullable [] add(Frame frame) {
        if (frame.kind() == RpcFrames.WHOLE) {
            return frame.content();
        }
        if (frame.kind() != RpcFrames.PART && frame.kind() != RpcFrames.LAST_PART) {
            throw new BadFrameException("a frame of kind " + frame.kind() + " among messages");
        }
        append(frame.content());
        if (frame.kind() == RpcFrames.PART) {
            return null;
        }
        ByteBuffer message = ByteBuffer.allocate(size);
        parts.forEach(message::put);
        parts.clear();
        size = 0;
        return message.array();
    }

    private void append(byte[] content) {
        int needed = size + content.length;
        if (needed > RpcFrames.MESSAGE_BYTES_MAX) {
            throw new BadFrameException(
                    "a message of more than " + RpcFrames.MESSAGE_BYTES_MAX + " bytes");
        }
        if (content.length > 0) {
            parts.add(content);
        }
        size = needed;
    }
}
