package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class SharedClockTest {
    private static final long MILLIS = 1_000_000;

    private final AtomicLong real = new AtomicLong(5);
    private final SharedClock clock = new SharedClock(() -> real::get);
    private final LongSupplier first = clock.get();
    private final LongSupplier second = clock.get();

    @Test
    void itIsTheRealTimeWhileSomebodyLooks() {
        for (int i = 0; i < 50; i++) {
            real.addAndGet(200 * MILLIS);
            assertThat(first.getAsLong()).isEqualTo(real.get());
            real.addAndGet(10);
            assertThat(second.getAsLong()).isEqualTo(real.get());
        }
    }

    @Test
    void aPauseOfTheWholeProcessCountsUpToABound() {
        long before = first.getAsLong();
        real.addAndGet(7_000 * MILLIS);
        assertThat(second.getAsLong() - before).isEqualTo(SharedClock.PAUSE_NANOS_MAX);
        assertThat(first.getAsLong() - before).isEqualTo(SharedClock.PAUSE_NANOS_MAX);
        real.addAndGet(MILLIS / 2);
        assertThat(first.getAsLong() - before).isEqualTo(SharedClock.PAUSE_NANOS_MAX + MILLIS / 2);
    }

    /** It was held up between its two looks, and the others have noticed the pause meanwhile. */
    @Test
    void aThreadThatIsHeldUpDoesNotSeeTheFuture() {
        List<Runnable> meanwhile = new ArrayList<>();
        SharedClock shared =
                new SharedClock(() ->
                        () -> {
                            long now = real.get();
                            List<Runnable> actions = List.copyOf(meanwhile);
                            meanwhile.clear();
                            actions.forEach(Runnable::run);
                            return now;
                        });
        LongSupplier held = shared.get();
        LongSupplier other = shared.get();
        List<Long> seenByOther = new ArrayList<>();
        meanwhile.add(() -> {
            real.addAndGet(7_000 * MILLIS);
            seenByOther.add(other.getAsLong());
        });
        long seen = held.getAsLong();
        assertThat(seen).isLessThanOrEqualTo(seenByOther.getFirst());
        assertThat(held.getAsLong()).isGreaterThanOrEqualTo(seenByOther.getFirst());
    }

    /** A thread never sees an earlier time than another thread saw before it signalled this one. */
    @Test
    void itNeverGoesBackFromOneThreadToAnother() throws InterruptedException {
        SharedClock shared = new SharedClock();
        AtomicLong latest = new AtomicLong(Long.MIN_VALUE);
        AtomicLong back = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            LongSupplier own = shared.get();
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int look = 0; look < 200_000; look++) {
                                    long before = latest.get();
                                    long now = own.getAsLong();
                                    if (now < before) {
                                        back.incrementAndGet();
                                    }
                                    latest.accumulateAndGet(now, Math::max);
                                }
                            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(back).hasValue(0);
    }
}
