package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GetThreadsTest {
    private static final int THREADS_MAX = 4;

    private final List<Thread> created = new CopyOnWriteArrayList<>();
    private final GetThreads threads = new GetThreads(THREADS_MAX, this::newThread);
    private final AtomicInteger begun = new AtomicInteger();
    private final CompletableFuture<Void> goOn = new CompletableFuture<>();

    private final CompletableFuture<Void> mayStart = new CompletableFuture<>();

    private Thread newThread(Runnable task) {
        created.add(
                new Thread(() -> {
                    mayStart.join();
                    task.run();
                }));
        return created.getLast();
    }

    private void addHeldTasks(int count, double load) {
        for (int i = 0; i < count; i++) {
            threads.execute(
                    () -> {
                        begun.incrementAndGet();
                        goOn.join();
                    },
                    load);
        }
        mayStart.complete(null);
    }

    @AfterEach
    void stop() throws InterruptedException {
        goOn.complete(null);
        threads.stop();
        assertThat(threads.awaitEnd(60_000)).isTrue();
    }

    @Test
    void noWakeUpIsLost() throws InterruptedException {
        mayStart.complete(null);
        Semaphore done = new Semaphore(0);
        for (int round = 0; round < 20_000; round++) {
            int count = 1 + round % 7;
            for (int i = 0; i < count; i++) {
                threads.execute(done::release, 0.4);
            }
            assertThat(done.tryAcquire(count, 1, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void tasksShareAThreadUntilItHasBegun() {
        addHeldTasks(4, 0.25);
        assertThat(created).hasSize(1);
        await().until(() -> begun.get() == 1);
        addHeldTasks(1, 0.25);
        await().until(() -> begun.get() == 2);
    }

    @Test
    void aSlowDiskGetsAThreadForEachTask() {
        addHeldTasks(THREADS_MAX + 1, 1);
        await().until(() -> begun.get() == THREADS_MAX);
        assertThat(created).hasSize(THREADS_MAX);
        goOn.complete(null);
        await().until(() -> begun.get() == THREADS_MAX + 1);
    }

    @Test
    void aStopDropsWhatHasNotBegunAndWaitsForTheRest() throws InterruptedException {
        addHeldTasks(THREADS_MAX + 1, 1);
        await().until(() -> begun.get() == THREADS_MAX);
        threads.stop();
        assertThat(threads.awaitEnd(1)).isFalse();
        goOn.complete(null);
        assertThat(threads.awaitEnd(60_000)).isTrue();
        assertThat(begun).hasValue(THREADS_MAX);
    }
}
