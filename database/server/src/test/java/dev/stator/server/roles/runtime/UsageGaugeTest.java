package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.storageengine.disk.DiskSpace;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UsageGaugeTest {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private long nowNanos;
    private long busyNanos;
    private final UsageGauge gauge =
            new UsageGauge(
                    Optional.of(new FreeSpace("disk", () -> new DiskSpace(3L << 30, 4L << 30))),
                    () -> busyNanos,
                    () -> nowNanos);

    private NodeUsage after(int seconds, int busyPercent) {
        nowNanos += seconds * SECOND_NANOS;
        busyNanos += seconds * SECOND_NANOS * busyPercent / 100;
        return gauge.measure();
    }

    @Test
    void theLoadFollowsWhatLastsAndNotABurst() {
        assertThat(after(1, 100).loadPercent()).isEqualTo(10);
        assertThat(after(60, 80)).isEqualTo(new NodeUsage(3L << 30, 4L << 30, 80));
        assertThat(after(0, 0).loadPercent()).isEqualTo(80);
        assertThat(after(60, 0).loadPercent()).isZero();
    }

    @Test
    void shardsThatShareAThreadCountAsOne() {
        LoopHost shared = new LoopThread("shared");
        List<EventLoop> shards =
                Stream.of(shared, shared, new LoopThread("own"))
                        .map(thread -> new EventLoop(thread, _ -> {}))
                        .toList();

        assertThat(UsageGauge.threadsOf(shards)).isEqualTo(2);
    }
}
