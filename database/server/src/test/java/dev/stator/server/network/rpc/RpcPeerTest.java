package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class RpcPeerTest {
    private static final int SENDERS = 8;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CountDownLatch reported = new CountDownLatch(1);

    @AfterEach
    void endLoop() throws InterruptedException {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }

    private RpcPeer peerAt(InetSocketAddress address) {
        return new RpcPeer(
                List.of(address),
                new RpcPeer.Preamble(new NodeId(1, 1), new byte[0], new AnnouncedLevels()),
                new RpcTransport.Io(
                        group,
                        new Liveness(1_000, 60_000),
                        Optional.empty(),
                        new WallClocks(),
                        64 << 20),
                new Outbox(new SendBudget(64 << 20)),
                new RpcPeer.ConnectionListener() {
                    @Override
                    public void disconnected() {
                        reported.countDown();
                    }

                    @Override
                    public void onStaleCopy(String reason) {}
                });
    }

    /** Its sender saw the connection, and does not send again by itself. */
    @Test
    void aMessageThatWasTakenAfterTheConnectionWasLostIsReportedAsLost() throws Exception {
        RpcPeer peer = peerAt(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        assertThat(peer.enqueue(new byte[] {1}, 1, new SendOrder.Unordered())).isTrue();
        peer.wakeUp();
        assertThat(reported.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(peer.dropped()).isOne();
        assertThat(peer.queuedBytes()).isZero();
    }

    /**
     * A stopping node reads nothing behind LAST. The senders race with it, so a mistake shows by
     * chance.
     */
    @RepeatedTest(5)
    void everyMessageThatWasTakenLeavesBeforeTheLastFrame() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ExecutorService threads = Executors.newFixedThreadPool(SENDERS)) {
            RpcPeer peer = peerAt((InetSocketAddress) listener.getLocalSocketAddress());
            peer.add(new byte[1], 1, new SendOrder.Unordered());
            try (Socket socket = listener.accept()) {
                socket.setSoTimeout(30_000);
                DataInputStream in =
                        new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                nextKind(in);
                signal(socket, RpcFrames.ACCEPTED);
                assertThat(nextKind(in)).isEqualTo(RpcFrames.KEEP_ALIVE);
                List<Future<Integer>> senders = new ArrayList<>();
                for (int i = 0; i < SENDERS; i++) {
                    senders.add(threads.submit(() -> sendUntilRefused(peer)));
                }
                signal(socket, RpcFrames.STOPPING);
                int missing = 0;
                for (int kind = nextKind(in); kind != RpcFrames.LAST; kind = nextKind(in)) {
                    missing -= kind == RpcFrames.WHOLE ? 1 : 0;
                }
                for (Future<Integer> sender : senders) {
                    missing += sender.get();
                }
                assertThat(missing).isZero();
            }
        }
    }

    /** Nothing is sent, so only the redial can connect. The listener closes each connection. */
    @Test
    void aRedialConnectsWithoutAMessageAndEndsAPause() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(30_000);
            RpcPeer peer = peerAt((InetSocketAddress) listener.getLocalSocketAddress());
            peer.redial();
            try (Socket socket = listener.accept()) {
                signal(socket, RpcFrames.ACCEPTED);
                socket.shutdownOutput();
                assertThat(reported.await(30, TimeUnit.SECONDS)).isTrue();
            }

            peer.redial();

            try (Socket socket = listener.accept()) {
                assertThat(nextKind(new DataInputStream(socket.getInputStream())))
                        .isEqualTo(RpcFrames.WHOLE);
            }
        }
    }

    private static int sendUntilRefused(RpcPeer peer) {
        int taken = 0;
        while (taken < 50_000 && peer.add(new byte[1], 1, new SendOrder.Unordered())) {
            taken++;
        }
        return taken;
    }

    private static int nextKind(DataInputStream in) throws IOException {
        int length = in.readInt();
        in.skipNBytes(Integer.BYTES);
        int kind = in.readUnsignedByte();
        in.skipNBytes(length);
        return kind;
    }

    private static void signal(Socket socket, int kind) throws IOException {
        ByteBuf frame = Unpooled.buffer();
        RpcFrames.append(frame, kind, new byte[0]);
        socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
    }

    @Test
    void pausesBetweenAttemptsGrowUpToABoundAndBeginAgainAfterASuccess() {
        ConnectBackoff backoff = new ConnectBackoff();
        long before = backoff.nextMillis();
        assertThat(before).isEqualTo(ConnectBackoff.MILLIS_MIN);
        for (int attempt = 0; attempt < 100; attempt++) {
            long pause = backoff.nextMillis();
            assertThat(pause).isEqualTo(Math.min(2 * before, ConnectBackoff.MILLIS_MAX));
            before = pause;
        }
        backoff.reset();
        assertThat(backoff.nextMillis()).isEqualTo(ConnectBackoff.MILLIS_MIN);
    }
}
