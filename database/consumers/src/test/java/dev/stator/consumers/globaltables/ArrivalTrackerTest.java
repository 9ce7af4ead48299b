package dev.stator.consumers.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.context.RemoteRegions;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArrivalTrackerTest implements ConsumerPort {
    private static final long NANOS = 1_000_000;

    private long nowMillis = 1_000_000;
    private long clockErrorMillis;
    private final ReplicatorContext context =
            new ReplicatorContext(
                    this, new ConsumerTable(requestsIn("")), RemoteRegions.NONE, 0, 1);
    private final ArrivalTracker arrivals = new ArrivalTracker(context, Optional.empty(), true);

    /** Returns the last millisecond before the poll. */
    private long poll(long saves) {
        nowMillis += 1_000;
        arrivals.polled(saves, nowNanos());
        return wallMillis() - 1;
    }

    @Test
    void aWatermarkCountsOnlyForPollsThatShowedFewerSaves() {
        poll(5);
        long second = poll(5);
        poll(6);
        arrivals.passed(5);
        assertThat(arrivals.upToMillis()).isEmpty();

        arrivals.passed(6);
        assertThat(arrivals.upToMillis()).contains(second);
    }

    @Test
    void aLongBacklogIsFollowedWithFewPolls() {
        long[] times = new long[1_000];
        for (int saves = 0; saves < times.length; saves++) {
            times[saves] = poll(saves);
        }

        arrivals.passed(500);
        assertThat(arrivals.upToMillis().orElseThrow()).isLessThanOrEqualTo(times[499]);
        arrivals.passed(1_000);
        assertThat(arrivals.upToMillis()).contains(times[999]);
    }

    @Test
    void itRecoversWhenTheWritesFromBeforeTheFailureAreHere() {
        poll(1);
        nowMillis++;
        arrivals.failed();
        poll(2);
        arrivals.passed(2);
        assertThat(arrivals.isRecovering()).isTrue();

        arrivals.passed(3);
        assertThat(arrivals.isRecovering()).isFalse();
    }

    @Test
    void aClockThatWasAheadLeavesNoTimeInTheFuture() {
        clockErrorMillis = 60_000;
        poll(1);
        arrivals.passed(2);
        Optional<Long> stored = arrivals.upToMillis();
        clockErrorMillis = 0;

        assertThat(arrivals.upToMillis()).contains(nowMillis - 1);
        assertThat(new ArrivalTracker(context, stored, false).upToMillis()).isEmpty();
    }

    @Override
    public long nowNanos() {
        return nowMillis * NANOS;
    }

    @Override
    public long wallMillis() {
        return nowMillis + clockErrorMillis;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        throw new AssertionError();
    }

    @Override
    public RequestPort requestsIn(String region) {
        return (_, _, _, _) -> {};
    }

    @Override
    public int featureLevel() {
        return 0;
    }

    @Override
    public void warn(String message) {
        throw new AssertionError(message);
    }
}
