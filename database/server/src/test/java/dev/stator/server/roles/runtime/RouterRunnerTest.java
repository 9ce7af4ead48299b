package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.routing.Authorizer;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.RouterEnvironment;
import dev.stator.router.routing.RouterLimits;
import io.netty.channel.DefaultEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RouterRunnerTest {
    private static final List<ClusterNode> CLUSTER =
            List.of(
                    new ClusterNode(new NodeId(0, 1), "a"),
                    new ClusterNode(new NodeId(0, 2), "b"),
                    new ClusterNode(new NodeId(0, 3), "c"));
    private static final Address ROUTER =
            new Address(CLUSTER.getFirst().node(), Address.Role.ROUTER, 0);
    private static final Caller CALLER =
            new Caller("123456789012", Caller.INTERNAL_KEY, "us-east-1");
    private static final RouterEnvironment PLACE =
            new RouterEnvironment(ROUTER, CLUSTER, "us-east-1");
    private static final long WAIT_SECONDS_MAX = 30;

    private final DefaultEventLoop loop = new DefaultEventLoop();

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).syncUninterruptibly();
    }

    /** The first question goes to nobody; the second cannot be sent; then comes the third. */
    @Test
    void itGoesOnAfterAMistakeInSending() throws InterruptedException {
        AtomicInteger sent = new AtomicInteger();
        CountDownLatch third = new CountDownLatch(3);
        RouterRunner router =
                new RouterRunner(
                        PLACE,
                        RouterLimits.DEFAULT,
                        Authorizer.WITHOUT_READER,
                        _ -> {
                            third.countDown();
                            if (sent.incrementAndGet() == 2) {
                                throw new IllegalStateException("a mistake");
                            }
                        },
                        loop,
                        RouterClocks.of(System::nanoTime),
                        _ -> {});
        loop.execute(() ->
                router.run(
                        new ListTablesRequest(Optional.empty(), 1),
                        CALLER,
                        new LocalRequester(_ -> {}, _ -> {})));
        assertThat(third.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void whatATurnOfTheEventLoopSendsIsSentAtItsEnd() throws Exception {
        List<Envelope> sent = new ArrayList<>();
        RouterRunner router =
                new RouterRunner(
                        PLACE,
                        RouterLimits.DEFAULT,
                        Authorizer.WITHOUT_READER,
                        sent::add,
                        loop,
                        RouterClocks.of(() -> 0),
                        _ -> {});
        int sentWithinTheTurn =
                loop.submit(
                                () -> {
                                    for (int i = 0; i < 3; i++) {
                                        router.run(
                                                new ListTablesRequest(Optional.empty(), 1),
                                                CALLER,
                                                new LocalRequester(_ -> {}, _ -> {}));
                                    }
                                    return sent.size();
                                })
                        .get();
        assertThat(sentWithinTheTurn).isZero();
        assertThat(loop.submit(sent::size).get()).isEqualTo(3);
    }

    @Test
    void whatComesAfterItsEventLoopHasEndedIsDropped() {
        RouterRunner router =
                new RouterRunner(
                        PLACE,
                        RouterLimits.DEFAULT,
                        Authorizer.WITHOUT_READER,
                        _ -> {},
                        loop,
                        RouterClocks.of(System::nanoTime),
                        _ -> {});
        stop();
        Envelope answer = WrongMessages.partitionAnswer(ROUTER);
        router.deliver(answer);
        router.undelivered(answer);
        router.disconnected(CLUSTER.getFirst().node());
        assertThat(loop.isTerminated()).isTrue();
    }
}
