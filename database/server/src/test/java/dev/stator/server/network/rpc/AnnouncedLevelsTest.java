package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What two nodes tell each other of feature levels. */
class AnnouncedLevelsTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final NodeId ONE = new NodeId(0, 1);
    private static final NodeId TWO = new NodeId(0, 2);

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Queue<Envelope> received = new ConcurrentLinkedQueue<>();
    private final Queue<Envelope> notUnderstood = new ConcurrentLinkedQueue<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final Queue<Integer> raised = new ConcurrentLinkedQueue<>();

    @AfterEach
    void closeAll() throws Exception {
        while (!parts.isEmpty()) {
            parts.pop().close();
        }
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }

    /** From node ONE to node TWO. */
    private RpcTransport connect(AnnouncedLevels one, AnnouncedLevels two) throws IOException {
        RpcServer server =
                new RpcServer(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new RpcTransport.Io(group, Optional.empty(), new WallClocks(), 64 << 20));
        parts.push(server);
        server.onMessage(
                CLUSTER,
                TWO,
                (_, _) -> connections.incrementAndGet() > 0,
                (envelope, _) -> received.add(envelope),
                two);
        RpcTransport transport =
                new RpcTransport(
                        new RpcTransport.LocalIdentity(
                                CLUSTER, ONE, new IncarnationHistory(1, List.of(1L)), one, 1),
                        Map.of(TWO, List.of(server.address())),
                        new RpcTransport.Io(group, Optional.empty(), new WallClocks(), 64 << 20),
                        received::add,
                        new RpcTransport.LossListener() {
                            @Override
                            public void undelivered(Envelope envelope) {}

                            @Override
                            public void notUnderstood(Envelope envelope) {
                                notUnderstood.add(envelope);
                            }

                            @Override
                            public void disconnected(NodeId node) {}

                            @Override
                            public void onStaleCopy(String reason) {}
                        });
        parts.push(transport);
        return transport;
    }

    private static Envelope plain() {
        return new Envelope(
                Address.storage(ONE),
                Address.storage(TWO),
                new Message.DropReplica(1, new GroupId(1)));
    }

    private static Envelope ofStreams() {
        return new Envelope(
                new Address(ONE, Address.Role.ROUTER, 0),
                Address.admin(TWO),
                new AdminCall(
                        1,
                        new AdminRequest.ListStreams("1", Optional.empty(), Optional.empty(), 1)));
    }

    private void awaitReceived(RpcTransport transport) {
        await().until(() -> {
            transport.send(plain());
            return !received.isEmpty();
        });
    }

    @Test
    void bothEndsHearWhatIsInForce() throws IOException {
        RpcTransport transport =
                connect(new AnnouncedLevels(2, 2, _ -> {}), new AnnouncedLevels(2, 1, raised::add));
        awaitReceived(transport);
        assertThat(raised).containsExactly(2);
        assertThat(transport.offeredLevel()).isEqualTo(2);
    }

    @Test
    void whoConnectsHearsWhatIsInForce() throws IOException {
        RpcTransport transport =
                connect(new AnnouncedLevels(2, 1, raised::add), new AnnouncedLevels(2, 2, _ -> {}));
        awaitReceived(transport);
        assertThat(raised).containsExactly(2);
    }

    @Test
    void aHigherLevelIsAnnouncedOverAnOpenConnection() throws IOException {
        AnnouncedLevels one = new AnnouncedLevels(2, 1, _ -> {});
        RpcTransport transport = connect(one, new AnnouncedLevels(2, 1, raised::add));
        awaitReceived(transport);
        assertThat(raised).isEmpty();
        one.raise(2);
        transport.announceLevels();
        await().until(() -> raised.contains(2));
    }

    @Test
    void aCallerThatLearnsOfAHigherLevelWaitsUntilTheNodeIsReadyForIt()
            throws InterruptedException {
        CountDownLatch preparing = new CountDownLatch(1);
        Semaphore ready = new Semaphore(0);
        AnnouncedLevels levels =
                new AnnouncedLevels(
                        2,
                        1,
                        _ -> {
                            preparing.countDown();
                            ready.acquireUninterruptibly();
                        });
        Thread first = Thread.ofPlatform().start(() -> levels.raise(2));
        preparing.await();
        Thread second = Thread.ofPlatform().start(() -> levels.raise(2));
        await().until(() ->
                second.getState() == Thread.State.BLOCKED
                        || second.getState() == Thread.State.TERMINATED);
        assertThat(second.isAlive()).isTrue();
        ready.release();
        first.join();
        second.join();
    }

    @Test
    void nothingIsSentToANodeThatCannotReadIt() throws IOException {
        RpcTransport transport =
                connect(new AnnouncedLevels(2, 1, _ -> {}), new AnnouncedLevels(1, 1, _ -> {}));
        awaitReceived(transport);
        assertThat(transport.offeredLevel()).isEqualTo(1);
        transport.send(ofStreams());
        assertThat(notUnderstood).hasSize(1);
    }

    @Test
    void aNodeThatDoesNotKnowTheLevelInForceIsNotHeard() throws IOException {
        RpcTransport transport =
                connect(new AnnouncedLevels(1, 1, _ -> {}), new AnnouncedLevels(2, 2, _ -> {}));
        await().until(() -> {
            transport.send(plain());
            return connections.get() > 1; // The first one was closed.
        });
        assertThat(received).isEmpty();
    }

    @Test
    void nothingIsSentToANodeThatDoesNotKnowTheLevelInForce() throws IOException {
        RpcTransport transport =
                connect(new AnnouncedLevels(2, 2, _ -> {}), new AnnouncedLevels(1, 1, _ -> {}));
        await().until(() -> {
            transport.send(plain());
            return connections.get() > 1; // The first one was closed.
        });
        assertThat(received).isEmpty();
    }
}
