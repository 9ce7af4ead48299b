package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EventLoopTest {
    private final AtomicLong clock = new AtomicLong(1);
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /** Another one for each call. */
    LoopHost newThread() {
        return new LoopThread("loop");
    }

    EventLoop started() {
        return started(newThread());
    }

    private EventLoop started(LoopHost thread) {
        return started(thread, () -> {});
    }

    private EventLoop started(LoopHost thread, Runnable onTick) {
        EventLoop loop = new EventLoop(thread, failure::complete, clock::get);
        loop.start(owner(1_000_000, onTick, () -> {}));
        return loop;
    }

    static EventLoop.LoopOwner owner(long tickNanos, Runnable onTick, Runnable afterBatch) {
        return new EventLoop.LoopOwner() {
            @Override
            public void afterBatch(long nowNanos) {
                afterBatch.run();
            }

            @Override
            public void onTick(long nowNanos) {
                onTick.run();
            }

            @Override
            public long tickNanos() {
                return tickNanos;
            }
        };
    }

    @Test
    void whatATickBeginsIsFinishedAtOnce() throws Exception {
        AtomicBoolean begun = new AtomicBoolean();
        CountDownLatch finished = new CountDownLatch(1);
        try (EventLoop loop =
                new EventLoop(new LoopThread("loop"), failure::complete, clock::get)) {
            loop.start(
                    owner(
                            1_000_000,
                            () -> begun.set(true),
                            () -> {
                                if (begun.get()) {
                                    finished.countDown();
                                }
                            }));
            clock.addAndGet(1_000_000);
            assertThat(finished.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** What a batch leaves to be sent must not wait for the next task. */
    @Test
    void everyBatchIsFollowedUpHoweverManyTasksItHas() throws Exception {
        CountDownLatch finished = new CountDownLatch(1);
        AtomicInteger ran = new AtomicInteger();
        try (EventLoop loop =
                new EventLoop(new LoopThread("loop"), failure::complete, clock::get)) {
            for (int i = 0; i < 4_096; i++) {
                loop.execute(ran::incrementAndGet);
            }
            Runnable afterBatch =
                    () -> {
                        if (ran.get() == 4_096) {
                            finished.countDown();
                        }
                    };
            loop.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, afterBatch));
            assertThat(finished.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Else a node that has much to do would not hear another one in time. */
    @Test
    void whatIsUrgentComesFirst() throws Exception {
        List<String> order = new ArrayList<>();
        CountDownLatch ran = new CountDownLatch(3);
        try (EventLoop loop =
                new EventLoop(new LoopThread("loop"), failure::complete, clock::get)) {
            for (String task : List.of("a", "b", "heartbeat")) {
                Runnable run =
                        () -> {
                            order.add(task);
                            ran.countDown();
                        };
                if (task.length() == 1) {
                    loop.execute(run);
                } else {
                    loop.executeFirst(run);
                }
            }
            loop.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, () -> {}));
            assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(order).containsExactly("heartbeat", "a", "b");
    }

    /** Other loops of the thread have their turn. */
    @Test
    void longTasksMakeShortBatches() throws Exception {
        AtomicInteger batches = new AtomicInteger();
        CountDownLatch ran = new CountDownLatch(10);
        try (EventLoop loop =
                new EventLoop(new LoopThread("loop"), failure::complete, clock::get)) {
            for (int i = 0; i < 10; i++) {
                loop.execute(() -> {
                    clock.addAndGet(5_000_000);
                    ran.countDown();
                });
            }
            loop.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, batches::incrementAndGet));
            assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(batches).hasValue(5);
    }

    @Test
    void afterAPauseOneTickMakesUpForAll() throws Exception {
        AtomicInteger ticks = new AtomicInteger();
        try (EventLoop loop = started(newThread(), ticks::incrementAndGet)) {
            clock.addAndGet(1_000_000_000L);
            for (int i = 0; i < 50; i++) {
                CountDownLatch ran = new CountDownLatch(1);
                loop.execute(ran::countDown);
                assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
            }
        }
        assertThat(ticks).hasValue(1);
    }

    @Test
    void aLoopThatJoinsAThreadThatSleepsTicksInItsTime() throws Exception {
        LoopThread thread = new LoopThread("shared");
        CompletableFuture<Thread> itself = new CompletableFuture<>();
        CountDownLatch ticked = new CountDownLatch(1);
        try (EventLoop rarelyTicking = new EventLoop(thread, failure::complete);
                EventLoop often = new EventLoop(thread, failure::complete)) {
            rarelyTicking.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, () -> {}));
            rarelyTicking.execute(() -> itself.complete(Thread.currentThread()));
            while (itself.get().getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            often.start(owner(1_000_000, ticked::countDown, () -> {}));
            assertThat(ticked.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aThreadThatHasEndedIsFollowedByANewOne() throws Exception {
        LoopThread thread = new LoopThread("first");
        CompletableFuture<Thread> itself = new CompletableFuture<>();
        EventLoop first = started(thread);
        first.execute(() -> itself.complete(Thread.currentThread()));
        Thread ended = itself.get();
        first.close();
        ended.join();
        CountDownLatch ran = new CountDownLatch(1);
        EventLoop second = started(thread);
        second.execute(ran::countDown);
        assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        second.close();
    }

    /** Leases end where heartbeats wait for a lull. */
    @Test
    void aLoopThatIsNeverIdleTicks() throws Exception {
        CountDownLatch ticked = new CountDownLatch(1);
        try (EventLoop loop =
                new EventLoop(new LoopThread("busy"), failure::complete, clock::get)) {
            AtomicBoolean busy = new AtomicBoolean(true);
            Runnable[] again = {() -> {}};
            again[0] =
                    () -> {
                        clock.incrementAndGet();
                        if (busy.get()) {
                            loop.execute(again[0]);
                        }
                    };
            loop.execute(again[0]);
            loop.start(owner(10_000, ticked::countDown, () -> {}));
            boolean hasTicked = ticked.await(30, TimeUnit.SECONDS);
            busy.set(false);
            assertThat(hasTicked).isTrue();
        }
    }

    @Test
    void loopsThatShareAThreadTickEachInItsTime() throws Exception {
        LoopHost thread = newThread();
        CountDownLatch ticked = new CountDownLatch(3);
        try (EventLoop seldom = new EventLoop(thread, failure::complete);
                EventLoop often = new EventLoop(thread, failure::complete)) {
            seldom.start(owner(TimeUnit.DAYS.toNanos(1), () -> {}, () -> {}));
            often.start(owner(1_000_000, ticked::countDown, () -> {}));
            assertThat(ticked.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** The thread has looked for it already, and is about to sleep until the next tick. */
    @Test
    void aTaskThatComesForAnyLoopBeforeTheirThreadSleepsIsRun() throws Exception {
        long never = TimeUnit.DAYS.toNanos(1);
        LoopThread thread = new LoopThread("shared");
        CountDownLatch ran = new CountDownLatch(1);
        AtomicInteger turns = new AtomicInteger(Integer.MIN_VALUE);
        Runnable[] late = {() -> {}};
        try (EventLoop first = new EventLoop(thread, failure::complete, clock::get);
                EventLoop second =
                        new EventLoop(
                                thread,
                                failure::complete,
                                () -> {
                                    // Each turn ends with a look at the clock. In the second one
                                    // from now on, neither loop has anything to do.
                                    if (turns.incrementAndGet() == 2) {
                                        late[0].run();
                                    }
                                    return clock.get();
                                })) {
            late[0] = () -> second.execute(ran::countDown);
            first.start(owner(never, () -> {}, () -> {}));
            second.start(owner(never, () -> {}, () -> {}));
            first.execute(() -> turns.set(0));
            assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aTaskGetsTheTimeAtWhichItBeginsHoweverLongThoseBeforeItTook() throws Exception {
        List<Long> times = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(1);
        try (EventLoop loop = started()) {
            loop.execute(() -> {
                times.add(loop.nowNanos());
                clock.addAndGet(5_000_000_000L);
                loop.execute(() -> {
                    times.add(loop.nowNanos());
                    done.countDown();
                });
            });
            assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(times).containsExactly(1L, 5_000_000_001L);
    }

    @Test
    void tasksOfOneThreadRunInTheirOrder() throws Exception {
        List<Integer> ran = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(1);
        try (EventLoop loop = started()) {
            for (int i = 0; i < 2_000; i++) {
                int number = i;
                loop.execute(() -> ran.add(number));
            }
            loop.execute(done::countDown);
            assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(ran).hasSize(2_000).isSorted();
    }

    @Test
    void timePassesThoughNobodyWakesTheLoop() throws Exception {
        Semaphore ticks = new Semaphore(0);
        try (EventLoop loop = started(newThread(), ticks::release)) {
            assertThat(loop.inLoop()).isFalse();
            for (int i = 0; i < 3; i++) {
                clock.addAndGet(1_000_000);
                assertThat(ticks.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            }
        }
    }

    @Test
    void aTaskThatThrowsEndsTheLoopAndIsReported() throws Exception {
        try (EventLoop loop = started()) {
            loop.execute(() -> {
                throw new IllegalStateException("broken");
            });
            assertThat(failure.get(30, TimeUnit.SECONDS)).hasMessage("broken");
        }
    }

    @Test
    void loopsThatShareAThreadFailAndEndOneByOne() throws Exception {
        LoopHost thread = newThread();
        EventLoop second = started(thread);
        try (EventLoop first = started(thread);
                EventLoop third = started(thread)) {
            first.execute(() -> {
                throw new IllegalStateException("broken");
            });
            assertThat(failure.get(30, TimeUnit.SECONDS)).hasMessage("broken");
            second.close();
            CountDownLatch ran = new CountDownLatch(1);
            first.execute(() -> failure.obtrudeValue(new AssertionError("ran after its failure")));
            second.execute(() -> failure.obtrudeValue(new AssertionError("ran after its end")));
            third.execute(() -> {
                assertThat(third.inLoop()).isTrue();
                ran.countDown();
            });
            assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(failure.get()).hasMessage("broken");
    }

    @Test
    void aThreadWhoseLoopsHaveEndedRunsANewOne() throws Exception {
        LoopHost thread = newThread();
        started(thread).close();
        CountDownLatch ran = new CountDownLatch(1);
        try (EventLoop loop = started(thread)) {
            loop.execute(ran::countDown);
            assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Its thread may be about to sleep until a tick of another loop. */
    @Test
    void aLoopHasWorkUntilItsThreadKnowsWhenItTicks() {
        LoopHost later =
                new LoopHost() {
                    @Override
                    public void add(EventLoop loop) {}

                    @Override
                    public void wake() {}

                    @Override
                    public boolean isCurrent() {
                        return true;
                    }
                };
        EventLoop loop = new EventLoop(later, failure::complete, clock::get);
        loop.start(owner(1_000_000, () -> {}, () -> {}));
        assertThat(loop.hasWork()).isTrue();
        assertThat(loop.runOnce()).isEqualTo(1_000_000);
        assertThat(loop.hasWork()).isFalse();
    }

    /** Its thread may be about to sleep, and nothing but this keeps it awake. */
    @Test
    void aLoopThatWasClosedHasWorkUntilItHasEnded() {
        EventLoop loop = new EventLoop(newThread(), failure::complete, clock::get);
        assertThat(loop.hasWork()).isFalse();
        loop.close();
        assertThat(loop.hasWork()).isTrue();
    }

    @Test
    void aLoopEndsAnotherOneOfItsThreadWithoutWaiting() throws Exception {
        LoopHost thread = newThread();
        CountDownLatch closed = new CountDownLatch(1);
        EventLoop second = started(thread);
        try (EventLoop first = started(thread)) {
            first.execute(() -> {
                second.close();
                closed.countDown();
            });
            assertThat(closed.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /**
     * Else long ticks would follow each other, and leave no time for the answers that they ask for.
     */
    @Test
    void aTickThatOutlastsItsPeriodIsFollowedByAPause() throws Exception {
        AtomicLong clock = new AtomicLong();
        CompletableFuture<Long> afterwards = new CompletableFuture<>();
        try (EventLoop loop = new EventLoop(newThread(), failure::complete, clock::get)) {
            CountDownLatch ticked = new CountDownLatch(1);
            loop.start(
                    owner(
                            1_000,
                            () -> {
                                clock.addAndGet(5_000);
                                ticked.countDown();
                            },
                            () -> {}));
            loop.execute(() -> clock.set(1_000));
            assertThat(ticked.await(30, TimeUnit.SECONDS)).isTrue();
            for (int i = 0; i < 2_000; i++) {
                loop.execute(() -> {});
            }
            loop.execute(() -> afterwards.complete(clock.get()));
            assertThat(afterwards.get(30, TimeUnit.SECONDS)).isEqualTo(6_000);
        }
    }
}
