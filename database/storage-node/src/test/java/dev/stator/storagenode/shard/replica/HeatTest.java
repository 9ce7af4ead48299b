package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.storagenode.shard.ShardFixture;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeatTest {
    private static final long SECOND = 1_000_000_000L;
    private static final SplitLimits LIMITS = new SplitLimits(Long.MAX_VALUE, 1_000, SECOND);
    private static final int HOT = 5_000;
    private static final long SEED = 7;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final Heat heat = new Heat(ShardFixture.replica(ShardFixture.A), 0);
    private long nowNanos;
    private int number;

    private static PlacementKey key(int partition, int sort) {
        return PlacementKey.of(
                new AttributeValue.S("p" + partition),
                new AttributeValue.S("%08d".formatted(sort)));
    }

    private SplitFinding windows(int windows, int writes, IntFunction<PlacementKey> keys) {
        for (int i = 0; i < writes; i++) {
            heat.count(keys.apply(number++), true);
        }
        nowNanos += SECOND;
        SplitFinding finding = heat.endWindow(LIMITS, KeyRange.ALL, FeatureLevel.HIGHEST, nowNanos);
        return windows == 1 ? finding : windows(windows - 1, writes, keys);
    }

    @Test
    void aHotPartitionIsSplitAfterThreeWindowsWhereItsRequestsAreHalved() {
        // All of them are far from the middle of the range.
        IntFunction<PlacementKey> keys = _ -> PlacementKey.atHash(random.nextLong(1L << 56));
        assertThat(windows(2, HOT, keys).verdict()).isEqualTo(SplitVerdict.CALM);
        SplitFinding finding = windows(1, HOT, keys);
        assertThat(finding.verdict()).isEqualTo(SplitVerdict.SPLIT_FOR_HEAT);
        assertThat(finding.writesPerSecond()).isEqualTo(HOT);
        assertThat(finding.key().orElseThrow().hash() / (double) (1L << 56)).isBetween(0.35, 0.65);
    }

    @Test
    void aPartitionBelowTheLimitIsNot() {
        assertThat(windows(5, 999, n -> key(n, 0)).verdict()).isEqualTo(SplitVerdict.CALM);
    }

    @Test
    void fewRequestsWhoseUnitsFillTheCapAreHot() {
        assertThat(verdictAt(0.7)).isEqualTo(SplitVerdict.CALM);
        assertThat(verdictAt(1.0)).isEqualTo(SplitVerdict.SPLIT_FOR_HEAT);
    }

    private SplitVerdict verdictAt(double shareOfCap) {
        SplitVerdict last = SplitVerdict.CALM;
        for (int window = 0; window < 3; window++) {
            heat.offer(shareOfCap, true);
            last = windows(1, 200, n -> key(n, 0)).verdict();
        }
        return last;
    }

    @Test
    void oneHotKeyIsNoReasonToSplit() {
        SplitFinding finding = windows(4, HOT, n -> key(random.nextInt(10) == 0 ? n : 0, 0));
        assertThat(finding.verdict()).isEqualTo(SplitVerdict.HOT_KEY);
        assertThat(finding.key()).isEmpty();
    }

    @Test
    void aWalkAlongTheSortKeyIsNoReasonToSplit() {
        SplitFinding finding = windows(4, HOT, n -> key(0, n));
        assertThat(finding.verdict()).isEqualTo(SplitVerdict.SEQUENTIAL);
        assertThat(finding.key()).isEmpty();
        assertThat(heat.verdict(LIMITS, nowNanos + SECOND)).isEqualTo(SplitVerdict.SEQUENTIAL);
        assertThat(heat.verdict(LIMITS, nowNanos + 2 * SECOND)).isEqualTo(SplitVerdict.CALM);
    }

    @Test
    void aHotCollectionIsSplitByItsSortKey() {
        PlacementKey key = windows(3, HOT, _ -> key(0, random.nextInt(1_000))).key().orElseThrow();
        assertThat(key).isBetween(key(0, 350), key(0, 650));
    }

    @Test
    void aCollectionWithLocalIndexesIsNeverDivided() {
        assertThat(SplitPoints.between(key(0, 1), key(0, 2), true)).isEmpty();
        List<PlacementKey> two = Stream.of(key(0, 1), key(1, 1)).sorted().toList();
        assertThat(SplitPoints.between(two.getFirst(), two.getLast(), true).orElseThrow())
                .isGreaterThan(two.getFirst())
                .isLessThan(two.getLast());
    }
}
