package dev.stator.tools.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PacingTest {
    @Test
    void anOpenLoopIsDueAtASteadyRateWhateverHappens() {
        Pacing pacing = new Pacing.OpenLoop(200);
        assertThat(pacing.dueNanos(0, 77)).isZero();
        assertThat(pacing.dueNanos(1, 77)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(5));
        assertThat(pacing.dueNanos(1000, 77)).isEqualTo(TimeUnit.SECONDS.toNanos(5));
    }

    @Test
    void anOpenLoopsDueRequestsDoNotDependOnWhatWasSent() {
        Pacing pacing = new Pacing.OpenLoop(200);
        assertThat(pacing.dueBefore(TimeUnit.SECONDS.toNanos(2), 3)).isEqualTo(400);
        assertThat(pacing.dueBefore(TimeUnit.MILLISECONDS.toNanos(5), 0)).isEqualTo(1);
        assertThat(pacing.dueBefore(TimeUnit.MILLISECONDS.toNanos(5) + 1, 0)).isEqualTo(2);
    }

    @Test
    void aRequestThatIsDueExactlyAtTheEndIsNotDueBeforeIt() {
        Pacing pacing = new Pacing.OpenLoop(5_000);
        long end = TimeUnit.SECONDS.toNanos(10);

        assertThat(pacing.dueNanos(50_000, 0)).isEqualTo(end);
        assertThat(pacing.dueBefore(end, 50_000)).isEqualTo(50_000);
    }

    @Test
    void aClosedLoopIsDueWhenItIsSent() {
        Pacing pacing = new Pacing.ClosedLoop();
        assertThat(pacing.dueNanos(9, 77)).isEqualTo(77);
        assertThat(pacing.dueBefore(TimeUnit.SECONDS.toNanos(2), 3)).isEqualTo(3);
    }

    @Test
    void sendersOfAnOpenLoopTakeTurns() {
        Pacing.OpenLoop all = new Pacing.OpenLoop(200);

        assertThat(all.share(1, 2).dueNanos(0, 0)).isEqualTo(all.dueNanos(1, 0));
        assertThat(all.share(0, 2).dueNanos(1, 0)).isEqualTo(all.dueNanos(2, 0));
        assertThat(all.share(1, 2).dueBefore(all.dueNanos(3, 0) - 1, 0)).isEqualTo(1);
    }
}
