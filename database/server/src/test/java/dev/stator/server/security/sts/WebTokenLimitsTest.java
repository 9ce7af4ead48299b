package dev.stator.server.security.sts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ApiException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WebTokenLimitsTest {
    private final WebTokenLimits limits = new WebTokenLimits(0);

    private String outcome(String token, boolean isValid) {
        try {
            return limits.run(
                            "10.0.0.1",
                            token,
                            0,
                            () -> {
                                if (!isValid) {
                                    throw new StsException("refused", "");
                                }
                                return CompletableFuture.completedFuture("served");
                            })
                    .exceptionally(_ -> "refused")
                    .join();
        } catch (ApiException _) {
            return "throttled";
        }
    }

    @Test
    void repeatedBadTokensThrottleOnlyEachOther() {
        assertThat(IntStream.range(0, 1_000).mapToObj(i -> outcome("bad" + i % 3, false)))
                .filteredOn("refused"::equals)
                .hasSize(203);
        assertThat(IntStream.range(0, 1_000).mapToObj(_ -> outcome("good", true)))
                .filteredOn("served"::equals)
                .hasSize(197);
    }

    @Test
    void aTokenThatBecomesValidLeavesTheBadOnes() {
        outcome("early", false);
        outcome("early", true);
        IntStream.range(0, 1_000).forEach(_ -> outcome("bad", false));

        assertThat(outcome("early", true)).isEqualTo("served");
    }
}
