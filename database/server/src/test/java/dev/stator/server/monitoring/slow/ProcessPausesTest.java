package dev.stator.server.monitoring.slow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessPausesTest {
    private static final long MILLI = 1_000_000;

    private final ProcessPauses pauses = new ProcessPauses(0);

    @Test
    void aThreadThatIsALittleLateShowsNoPause() {
        pauses.onWake(25 * MILLI);

        assertThat(pauses.pausedNanos(0, 30 * MILLI)).isZero();
    }

    @Test
    void aPauseCountsBeforeAndAfterTheThreadHasWoken() {
        assertThat(pauses.pausedNanos(0, 520 * MILLI)).isEqualTo(500 * MILLI);

        pauses.onWake(520 * MILLI);

        assertThat(pauses.pausedNanos(0, 530 * MILLI)).isEqualTo(500 * MILLI);
        assertThat(pauses.pausedNanos(420 * MILLI, 530 * MILLI)).isEqualTo(100 * MILLI);
    }

    @Test
    void onlyWhatIsReadRightAfterAPauseMayHaveWaitedThroughIt() {
        pauses.onWake(520 * MILLI);
        pauses.onWake(540 * MILLI);

        assertThat(pauses.unreadNanos(521 * MILLI, 550 * MILLI)).isEqualTo(500 * MILLI);
        assertThat(pauses.unreadNanos(545 * MILLI, 550 * MILLI)).isZero();
    }
}
