package dev.stator.server.roles.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Invariants;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConsumerLoopTest {
    private final ConsumerLoop loop =
            new ConsumerLoop(
                    "triggers",
                    () -> FeatureLevel.HIGHEST,
                    InstantSource.fixed(Instant.ofEpochMilli(42)),
                    _ -> _ -> (_, _, _, _) -> {});

    @AfterEach
    void close() {
        loop.close(() -> {});
    }

    private boolean runsTasks() throws Exception {
        AtomicBoolean hasRun = new AtomicBoolean();
        loop.execute(() -> hasRun.set(true));
        return loop.timer().submit(hasRun::get).get(30, SECONDS);
    }

    /** Routers and functions give their answers to the thread directly. */
    @Test
    void theAgeOfRecordsIsTakenFromTheAgreedTime() {
        assertThat(loop.wallMillis()).isEqualTo(42);
    }

    @Test
    void aViolatedInvariantInAnAnswerStopsTheConsumerAndRaisesAnAlarm() throws Exception {
        assertThat(runsTasks()).isTrue();
        assertThat(loop.conditions()).isEmpty();

        loop.timer().execute(() -> Invariants.check(false, "a cursor never goes back", 7, 5));

        assertThat(runsTasks()).isFalse();
        assertThat(loop.conditions())
                .singleElement()
                .matches(condition -> condition.kind() == AlarmKind.CONSUMER_FAILED)
                .matches(condition -> condition.message().endsWith("never goes back: 7, 5"));
    }

    @Test
    void anotherFailureOnlyRaisesTheAlarm() throws Exception {
        loop.execute(() -> {
            throw new IllegalStateException("planted");
        });

        assertThat(runsTasks()).isTrue();
        assertThat(loop.conditions()).hasSize(1);
    }
}
