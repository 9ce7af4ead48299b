package dev.stator.simulator.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.stator.simulator.engine.EventCounts;
import dev.stator.simulator.engine.RareEvent;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class FeaturesTest {
    private static final int SEEDS = 20_000;

    private static double share(long first, LongPredicate holds) {
        return LongStream.range(first, first + SEEDS).filter(holds).count() / (double) SEEDS;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4_000_000, 1_800_000_000_000L})
    void anyTwoFeaturesAreDrawnIndependentlyInAnyRange(long first) {
        for (Feature one : Feature.values()) {
            double alone = share(first, one::isDrawnBy);
            for (Feature other : EnumSet.complementOf(EnumSet.of(one))) {
                assertThat(share(first, seed -> one.isDrawnBy(seed) && other.isDrawnBy(seed)))
                        .as("%s and %s", one, other)
                        .isCloseTo(alone * share(0, other::isDrawnBy), withinPercentage(20));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Feature.class)
    void aFlagForcesAFeatureOnOrOff(Feature feature) {
        for (long seed = 1; seed <= 200; seed++) {
            assertThat(FeatureFlags.NONE.with(List.of(feature)).draw(seed)).contains(feature);
            assertThat(FeatureFlags.NONE.without(List.of(feature)).draw(seed))
                    .doesNotContain(feature);
        }
    }

    @Test
    void aFlagLeavesTheOtherFeaturesAsTheSeedHasThem() {
        FeatureFlags mixed = FeatureFlags.NONE.without(List.of(Feature.RECOVERY));
        for (long seed = 1; seed <= 200; seed++) {
            Set<Feature> expected = EnumSet.of(Feature.SCRUB);
            expected.addAll(mixed.draw(seed));
            assertThat(mixed.with(List.of(Feature.SCRUB)).draw(seed)).isEqualTo(expected);
        }
    }

    @Test
    void aFeatureBringsWhatItNeedsAndNoMore() {
        assertThat(FeatureFlags.NONE.with(List.of(Feature.TRIGGERS)).withoutOthers().draw(1))
                .containsExactlyInAnyOrder(Feature.TRIGGERS, Feature.STREAMS);
    }

    @Test
    void twoFeaturesMeetOnlyIfBothWorkWhileFaultsStrike() {
        EventCounts events = new EventCounts();
        events.happened(RareEvent.SPLIT_APPLIED);
        EventCounts before = new EventCounts();
        before.add(events);
        events.happened(RareEvent.FUNCTION_CALLED);
        events.happened(RareEvent.REQUEST_THROTTLED);
        events.happened(RareEvent.MEMBER_REMOVED);
        Set<Feature> features = Set.of(Feature.SPLITS, Feature.TRIGGERS, Feature.THROTTLING);
        FeaturePairs pairs = new FeaturePairs();
        List<String> all = pairs.missing();

        pairs.add(FeaturePairs.activeBetween(features, before, events));

        assertThat(all)
                .filteredOn(pair -> !pairs.missing().contains(pair))
                .containsExactly("triggers+throttling");
        assertThat(pairs.lines().getLast()).startsWith("never met: archive+triggers ");
    }
}
