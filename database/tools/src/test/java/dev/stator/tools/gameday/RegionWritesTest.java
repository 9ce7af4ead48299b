package dev.stator.tools.gameday;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RegionWritesTest {
    private static final int FIRST = 2;
    private static final int SECOND = FIRST + RegionWrites.OVERWRITE_DISTANCE;
    private static final String KEY = RegionWrites.key(FIRST);

    private final RegionWrites writes = new RegionWrites();

    RegionWritesTest() {
        IntStream.rangeClosed(0, SECOND).forEach(writes::begin);
        writes.acknowledge(FIRST, "east", FIRST + 1, OptionalInt.empty());
    }

    @Test
    void aWriteMayOnlyGiveWayToALaterOne() {
        writes.acknowledge(SECOND, "west", SECOND + 1, OptionalInt.empty());

        assertThat(writes.overtaken()).containsExactly(FIRST);
        assertThat(writes.compare(Map.of(KEY, SECOND))).isEmpty();
        assertThat(writes.compare(Map.of(KEY, FIRST))).containsExactly(SECOND);
        assertThat(writes.compare(Map.of(KEY, FIRST + 1))).containsExactly(FIRST, SECOND);
    }

    @Test
    void aFailedAttemptMayTakeEffectLate() {
        writes.fail(FIRST);
        writes.acknowledge(SECOND, "west", SECOND + 1, OptionalInt.of(FIRST));

        assertThat(writes.compare(Map.of(KEY, FIRST))).isEmpty();
        assertThat(writes.compare(Map.of())).containsExactly(FIRST, SECOND);
    }

    @Test
    void aMissIsStaleInTheOtherRegionAndALossInTheOwn() {
        writes.read(FIRST, "west", OptionalInt.empty());
        assertThat(writes.staleReads()).isOne();
        assertThat(writes.missing("east", Map.of())).containsExactly(FIRST);
        assertThat(writes.counts().lost()).isZero();

        writes.read(FIRST, "east", OptionalInt.empty());
        assertThat(writes.compare(Map.of(KEY, FIRST))).containsExactly(FIRST);
    }
}
