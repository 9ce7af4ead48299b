package dev.stator.tools.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProgressTest {
    @Test
    void aTakeoverRestartsTheWatchedNodeAndThoseThatHavePassed() {
        Progress progress =
                Progress.NONE
                        .restarting("alpha", NodeBaseline.NONE)
                        .watching("new")
                        .withCurrentPassed(1)
                        .restarting("beta", NodeBaseline.NONE)
                        .watching("new");

        assertThat(progress.mustRestartAgain()).isFalse();
        assertThat(progress.takenOver().mustRestartAgain()).isTrue();
        assertThat(progress.takenOver().passed()).isEmpty();
    }
}
