package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SeedRunnerTest {
    private final List<Long> ended = new CopyOnWriteArrayList<>();
    private final List<Long> reported = new ArrayList<>();

    private Verdict end(long seed) {
        ended.add(seed);
        return Verdict.ofSimulatorFailure(
                seed, new ExecutionException(new IllegalStateException()));
    }

    @Test
    void aLongHistoryHoldsUpOnlyTheVerdictsOfLaterSeeds() {
        CompletableFuture<Boolean> lastHasEnded = new CompletableFuture<>();
        SeedRunner runner =
                new SeedRunner(
                        seed -> {
                            if (seed == 1) {
                                lastHasEnded.completeOnTimeout(false, 30, TimeUnit.SECONDS).join();
                            }
                            Verdict verdict = end(seed);
                            if (seed == 5) {
                                lastHasEnded.complete(true);
                            }
                            return verdict;
                        },
                        2,
                        false,
                        verdict -> reported.add(verdict.seed()));

        assertThat(runner.run(1, 5, () -> true).map(Verdict::seed)).contains(1L);
        assertThat(ended).containsExactly(2L, 3L, 4L, 5L, 1L);
        assertThat(reported).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void oneJobBeginsNoHistoryAfterAFailure() {
        SeedRunner runner = new SeedRunner(this::end, 1, true, verdict -> {});

        assertThat(runner.run(1, 5, () -> true)).isPresent();
        assertThat(ended).containsExactly(1L);
    }
}
