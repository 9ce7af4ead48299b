package dev.stator.server.network.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakeSenderTest {
    private static final int TIMEOUT_MILLIS = 30_000;

    /** Or their number would grow while the other node takes its time. */
    @Test
    void aNodeIsSentOneHandshakeAtATimeAndThenTheLatest() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(TIMEOUT_MILLIS);
            InetSocketAddress address = (InetSocketAddress) listener.getLocalSocketAddress();
            HandshakeSender sender = new HandshakeSender(group, Optional.empty());
            for (String handshake : new String[] {"first", "second", "third"}) {
                sender.send("two", address, handshake.getBytes(UTF_8));
            }
            assertThat(nextHandshake(listener)).isEqualTo("first");
            assertThat(nextHandshake(listener)).isEqualTo("third");
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    /** Hangs up, as a node does. */
    private static String nextHandshake(ServerSocket listener) throws IOException {
        try (Socket socket = listener.accept()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            frame(in); // The connection's handshake.
            return frame(in);
        }
    }

    private static String frame(DataInputStream in) throws IOException {
        byte[] content = new byte[in.readInt()];
        in.skipNBytes(RpcFrames.HEADER_BYTES - Integer.BYTES);
        in.readFully(content);
        return new String(content, UTF_8);
    }
}
