package dev.stator.benchmarks.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each contender has a round in which every write is acknowledged; how many there are is not looked
 * at. On a busy machine, a round can pass without a write, or a leader can be replaced, which
 * leaves the outcome of its writes unknown. No other failure is allowed in any round.
 */
@Tag("slow")
class StorageComparisonTest {
    private static final int WRITERS = 32;
    private static final int ITEMS = 200;
    private static final int MILLIS = 500;
    private static final int ROUNDS_MAX = 5;

    @ParameterizedTest
    @ValueSource(strings = {"bare", "stator-1", "stator-16"})
    void everyWriteIsAcknowledged(String contender, @TempDir Path directory)
            throws IOException, InterruptedException {
        ContenderKind kind = ContenderKind.parse(contender);
        StorageComparison comparison =
                new StorageComparison(
                        List.of(kind), new WriteLoad(WRITERS, ITEMS), directory, 0, MILLIS);
        List<RoundResult> rounds = new ArrayList<>();
        while (rounds.size() < ROUNDS_MAX
                && rounds.stream().noneMatch(StorageComparisonTest::isUndisturbed)) {
            var results = comparison.run(1, (_, _) -> {});
            assertThat(results).containsOnlyKeys(kind);
            assertThat(results.get(kind)).hasSize(1);
            rounds.addAll(results.get(kind));
        }
        assertThat(rounds)
                .allSatisfy(
                        round -> assertThat(round.failures().keySet()).isSubsetOf("Indeterminate"))
                .anyMatch(StorageComparisonTest::isUndisturbed);
        assertThat(directory).as("what was written is removed").isEmptyDirectory();
    }

    private static boolean isUndisturbed(RoundResult round) {
        return round.failures().isEmpty() && round.nanos().getTotalCount() > 0;
    }
}
