package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue.S;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.admission.PartitionBuckets.Verdict;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.storagenode.shard.ShardFixture;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class HotKeysTest {
    private static final long STEP_NANOS = 100_000_000;
    private static final PlacementKey HOT = key("hot", "5");
    private static final KeyRange COLLECTION =
            new KeyRange(PlacementKey.atHash(HOT.hash()), PlacementKey.atHash(HOT.hash() + 1));

    private boolean hasLocalIndex;
    private int neighboursPerStep = 10;

    private static PlacementKey key(String partition, String sort) {
        return PlacementKey.of(new S(partition), new S(sort));
    }

    private static ReplicaCaps.ExaminedCall call(PartitionRequest<?> request, PlacementKey key) {
        return new ReplicaCaps.ExaminedCall(
                request, key, ConsumedUnits.FREE, Verdict.THROTTLE, true);
    }

    private static ReplicaCaps.ExaminedCall get(PlacementKey key) {
        return call(new PartitionRequest.Get(key, true, Optional.empty()), key);
    }

    private static ReplicaCaps.ExaminedCall read(KeyRange range) {
        return call(
                new PartitionRequest.Range(
                        range,
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        new PartitionRequest.PageBounds(1, 1),
                        false,
                        List.of()),
                range.from());
    }

    /**
     * Offers a whole cap beside many small calls, and returns the part that the splits leave to it.
     */
    private KeyRange isolate(IntFunction<ReplicaCaps.ExaminedCall> calls) {
        KeyRange range = KeyRange.ALL;
        PlacementKey first = calls.apply(0).key();
        for (int round = 0; round < 4; round++) {
            HotKeys keys = new HotKeys(first, hasLocalIndex);
            for (int step = 0; step < 200; step++) {
                keys.offer(calls.apply(step), 0.1, step * STEP_NANOS);
                for (int i = 0; i < neighboursPerStep; i++) {
                    PlacementKey other = key(i == 0 ? "hot" : step + "-" + i, "" + step);
                    if (range.contains(other)) {
                        keys.offer(get(other), 0.001, step * STEP_NANOS);
                    }
                }
            }
            PlacementKey bound = keys.splitPoint(range, 200 * STEP_NANOS).orElse(null);
            if (bound != null) {
                assertThat(round).isLessThan(2);
                assertThat(bound.bytes().size()).isLessThanOrEqualTo(SplitMessage.KEY_BYTES_MAX);
                range =
                        first.compareTo(bound) < 0
                                ? new KeyRange(range.from(), bound)
                                : new KeyRange(bound, range.to());
            }
        }
        return range;
    }

    @Test
    void anItemIsSeparatedAlsoFromItsCollection() {
        assertThat(isolate(_ -> get(HOT)))
                .isEqualTo(ItemCollection.of(new S("hot")).equalTo(new S("5")));
    }

    @Test
    void aLongKeyGetsShortBounds() {
        assertThat(COLLECTION.contains(isolate(_ -> get(key("hot", "5".repeat(1_000)))))).isTrue();
    }

    @Test
    void aLocalIndexKeepsTheCollectionWhole() {
        hasLocalIndex = true;
        assertThat(isolate(_ -> get(HOT))).isEqualTo(COLLECTION);
    }

    @Test
    void queriesAndAWalkAlongTheSortKeyIsolateTheCollection() {
        assertThat(isolate(_ -> read(ItemCollection.of(new S("hot")).greaterThan(new S("3")))))
                .isEqualTo(COLLECTION);
        assertThat(isolate(step -> get(key("hot", "" + step)))).isEqualTo(COLLECTION);
    }

    @Test
    void nothingIsSplitForAScanOrAKeyThatHasCooledOrHasNoNeighbours() {
        assertThat(isolate(_ -> read(new KeyRange(HOT, null)))).isEqualTo(KeyRange.ALL);
        assertThat(isolate(step -> get(key("moving" + step / 140, "")))).isEqualTo(KeyRange.ALL);
        neighboursPerStep = 0;
        assertThat(isolate(_ -> get(HOT))).isEqualTo(KeyRange.ALL);
    }

    @Test
    void noSplitIsAskedOfAnAutoAdminThatMayNotLimitIt() {
        for (int level : List.of(9, 10)) {
            Heat heat = new Heat(ShardFixture.replica(ShardFixture.A), 0);
            for (int step = 0; step < 200; step++) {
                heat.offerKey(get(HOT), 0.1, true, step * STEP_NANOS);
                heat.offerKey(get(key("p" + step, "1")), 0.01, true, step * STEP_NANOS);
            }
            SplitLimits limits = new SplitLimits(Long.MAX_VALUE, 1_000, 10 * STEP_NANOS);
            var finding = heat.endWindow(limits, KeyRange.ALL, level, 200 * STEP_NANOS);
            assertThat(finding.key().isPresent()).isEqualTo(level == 10);
        }
    }
}
