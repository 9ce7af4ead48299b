package dev.stator.benchmarks.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClosedLoopTest {
    private static final int WRITERS = 4;
    private static final int ITEMS = 10;
    private static final int MILLIS = 50;

    private final ClosedLoop loop = new ClosedLoop(new WriteLoad(WRITERS, ITEMS));
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger inFlightMax = new AtomicInteger();

    /** Acknowledges on a thread of its own, but for the writes of one writer. */
    private final class Obedient implements Contender {
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final int failing;

        Obedient(int failing) {
            this.failing = failing;
        }

        @Override
        public void write(int writer, int item) {
            inFlightMax.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            assertThat(item).isBetween(0, ITEMS - 1);
            thread.execute(() -> {
                inFlight.decrementAndGet();
                if (writer == failing) {
                    loop.failed(writer, "lost");
                } else {
                    loop.acknowledged(writer);
                }
            });
        }

        @Override
        public void close() {
            thread.close();
        }
    }

    @Test
    void everyWriterHasOneWriteInFlight() throws InterruptedException {
        try (Obedient contender = new Obedient(WRITERS)) {
            RoundResult round = loop.run(contender, 0, MILLIS);
            assertThat(round.failures()).isEmpty();
            assertThat(round.nanos().getTotalCount()).isGreaterThan(WRITERS);
            assertThat(round.elapsedNanos()).isGreaterThanOrEqualTo(MILLIS * 1_000_000L);
            assertThat(round.writesPerSecond()).isPositive();
            assertThat(inFlightMax).hasValueLessThanOrEqualTo(WRITERS);
            assertThat(inFlight).as("at the end").hasValue(0);
        }
    }

    @Test
    void writesThatFailAreCountedByReason() throws InterruptedException {
        try (Obedient contender = new Obedient(0)) {
            Map<String, Long> failures = loop.run(contender, 0, MILLIS).failures();
            assertThat(failures).containsOnlyKeys("lost");
        }
    }

    @Test
    void writesThatAreNeverAnsweredAreCounted() throws InterruptedException {
        Contender unresponsive =
                new Contender() {
                    @Override
                    public void write(int writer, int item) {}

                    @Override
                    public void close() {}
                };
        RoundResult round = loop.run(unresponsive, 0, 1, 1);
        assertThat(round.failures()).containsEntry("not answered", (long) WRITERS);
    }
}
