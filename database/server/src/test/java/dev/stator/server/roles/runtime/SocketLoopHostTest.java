package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.network.transport.SocketThreads;
import io.netty.channel.DefaultEventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What event loops promise, they promise on a thread of HTTP as well. */
class SocketLoopHostTest extends EventLoopTest {
    private final DefaultEventLoop http = new DefaultEventLoop();

    @Override
    LoopHost newThread() {
        return new SocketLoopHost(http);
    }

    @AfterEach
    void endThread() {
        http.shutdownGracefully(0, 30, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void loopsThatHaveAlwaysSomethingToDoLeaveTheThreadTimeForHttp() throws Exception {
        CountDownLatch served = new CountDownLatch(1);
        try (EventLoop loop = started()) {
            loop.execute(
                    new Runnable() {
                        @Override
                        public void run() {
                            loop.execute(this);
                        }
                    });
            loop.execute(() -> http.execute(served::countDown));
            assertThat(served.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aLoopThatJoinsAThreadWhoseNextTickIsFarAwayTicksInItsTime() throws Exception {
        LoopHost thread = newThread();
        CountDownLatch ticked = new CountDownLatch(1);
        try (EventLoop rarelyTicking = new EventLoop(thread, failure::complete);
                EventLoop often = new EventLoop(thread, failure::complete)) {
            rarelyTicking.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, () -> {}));
            http.submit(() -> {}).get(); // The thread has had its turn.
            often.start(owner(1_000_000, ticked::countDown, () -> {}));
            assertThat(ticked.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Netty would run turns for a second before it looked at its sockets. */
    @Test
    void busyLoopsLetTheThreadPollItsSockets() throws Exception {
        var threads = SocketThreads.start("sockets", 1);
        var sockets = (io.netty.channel.SingleThreadEventLoop) threads.next();
        CompletableFuture<Integer> polledAfterTasks = new CompletableFuture<>();
        try (EventLoop loop = new EventLoop(new SocketLoopHost(sockets), failure::complete)) {
            loop.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, () -> {}));
            loop.execute(
                    new Runnable() {
                        private int tasks;

                        @Override
                        public void run() {
                            if (tasks++ == 0) {
                                sockets.executeAfterEventLoopIteration(
                                        () -> polledAfterTasks.complete(tasks));
                            }
                            long endNanos = System.nanoTime() + 1_000_000;
                            while (System.nanoTime() - endNanos < 0) {
                                Thread.onSpinWait();
                            }
                            loop.execute(this);
                        }
                    });
            assertThat(polledAfterTasks.get(30, TimeUnit.SECONDS))
                    .as("tasks of 1 ms")
                    .isLessThan(60);
        } finally {
            threads.shutdownGracefully(0, 30, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
