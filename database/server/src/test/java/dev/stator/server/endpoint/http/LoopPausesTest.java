package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LoopPausesTest {
    private static final long MILLI = 1_000_000;
    private static final int BACKLOG = 100;
    private final LoopPauses pauses = new LoopPauses(BACKLOG, 0);
    private long now;

    private void run(long millis, Runnable each) {
        for (long end = now + millis * MILLI; now < end; ) {
            each.run();
            now += pauses.onTick(now);
        }
    }

    private boolean holds(long readAtNanos) {
        return pauses.mayHaveDelayed(readAtNanos, OptionalLong.empty(), now);
    }

    @Test
    void aShortPauseHoldsNothing() {
        run(5_000, () -> {});
        now += 1_500 * MILLI;
        assertThat(holds(now)).isFalse();
    }

    @Test
    void whatIsReadBeforeTheSocketsAreEmptyMayBeOldHoweverLongItsBodyTakes() {
        now += LoopPauses.PAUSE_NANOS;
        long resumed = now;
        assertThat(holds(now)).isTrue();
        run(50, () -> {});
        assertThat(holds(now)).isTrue();
        run(100, () -> {});
        assertThat(holds(now)).isFalse();
        assertThat(holds(resumed)).isTrue();
        assertThat(holds(0)).isTrue();
    }

    @Test
    void aRequestThatFollowsAnAnswerAfterThePauseIsNew() {
        now += LoopPauses.PAUSE_NANOS;
        run(20, () -> {});
        assertThat(pauses.mayHaveDelayed(now, OptionalLong.of(now - MILLI), now)).isFalse();
        assertThat(pauses.mayHaveDelayed(now, OptionalLong.of(0), now)).isTrue();
    }

    @Test
    void connectionsAreOldUntilABacklogOfThemIsTaken() {
        now += LoopPauses.PAUSE_NANOS;
        run(400, pauses::onConnection);
        assertThat(holds(now)).isTrue();
        run(200, pauses::onConnection);
        assertThat(holds(now)).isFalse();
    }

    @Test
    void connectionsThatKeepComingDoNotProlongThePause() {
        LoopPauses ofLargeBacklog = new LoopPauses(4_096, 0);
        now += LoopPauses.PAUSE_NANOS;
        long resumed = now;
        while (ofLargeBacklog.mayHaveDelayed(now, OptionalLong.empty(), now)) {
            ofLargeBacklog.onConnection();
            ofLargeBacklog.onTick(now);
            now += 10 * MILLI;
        }

        assertThat(now - resumed)
                .isBetween(
                        LoopPauses.CATCH_UP_NANOS_MAX, LoopPauses.CATCH_UP_NANOS_MAX + 20 * MILLI);
    }
}
