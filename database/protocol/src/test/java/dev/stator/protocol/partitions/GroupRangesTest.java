package dev.stator.protocol.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.partitions.GroupRanges.Range;
import dev.stator.replication.GroupId;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupRangesTest {
    @Test
    void itHoldsWhatASetHoldsInAsFewRangesAsCanBe() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            BitSet set = new BitSet();
            GroupRanges ranges = GroupRanges.NONE;
            for (int i = 0; i < 20; i++) {
                int first = random.nextInt(2, 90);
                Range range = new Range(first, first + random.nextInt(6));
                assertThat(ranges.overlaps(range))
                        .as("seed %d", seed)
                        .isEqualTo(!set.get(first, (int) range.last() + 1).isEmpty());
                set.set(first, (int) range.last() + 1);
                ranges = ranges.with(List.of(range));
            }
            for (int group = 0; group < 100; group++) {
                assertThat(ranges.contains(new GroupId(group)))
                        .as("seed %d, group %d", seed, group)
                        .isEqualTo(set.get(group));
            }
            assertThat(ranges.ranges())
                    .as("seed %d", seed)
                    .hasSize((int) set.stream().filter(group -> !set.get(group - 1)).count());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"010100", "0202000100", "0102ffffffffffffffffff01"})
    void theSystemGroupAndRangesOutOfOrderAreNotRead(String hex) {
        assertThatThrownBy(() -> GroupRanges.read(new BinaryReader(HexFormat.of().parseHex(hex))))
                .isInstanceOf(MalformedEncodingException.class);
    }
}
