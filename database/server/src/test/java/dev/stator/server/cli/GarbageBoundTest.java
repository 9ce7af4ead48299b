package dev.stator.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GarbageBoundTest {
    private static final long MIB = 1 << 20;

    private long liveBytes = 20 * MIB;
    private long garbageBytes;
    private int collections;

    private final GarbageBound bound =
            new GarbageBound(
                    () -> liveBytes + garbageBytes,
                    () -> {
                        garbageBytes = 0;
                        collections++;
                    });

    @Test
    void garbageStaysWithinItsBound() {
        for (int i = 0; i < 170; i++) {
            garbageBytes += MIB;
            bound.poll();
            assertThat(garbageBytes).isLessThanOrEqualTo(GarbageBound.GARBAGE_BYTES_MIN);
        }
        assertThat(collections).isEqualTo(10);
    }

    @Test
    void growingDataIsCollectedOnlyAFewTimes() {
        while (liveBytes < 4_000 * MIB) {
            liveBytes += MIB;
            bound.poll();
        }
        assertThat(collections).isBetween(10, 14);
    }

    @Test
    void theBoundFollowsDataThatAnotherCollectionHasFreed() {
        liveBytes = 1_000 * MIB;
        bound.poll();
        liveBytes = 20 * MIB;
        bound.poll();

        garbageBytes = 17 * MIB;
        bound.poll();

        assertThat(garbageBytes).isZero();
    }
}
