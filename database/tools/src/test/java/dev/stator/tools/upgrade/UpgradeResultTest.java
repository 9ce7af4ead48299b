package dev.stator.tools.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeResultTest {
    private static String advice(List<String> failures, List<String> rises) {
        return UpgradeResult.of(failures, rises, List.of(), new StatsSample()).asText();
    }

    @Test
    void theFirstLineNamesTheCause() {
        assertThat(advice(List.of(), List.of())).isEqualTo("go: the next node may be restarted");
        assertThat(advice(List.of(), List.of("slower")))
                .startsWith("stop: errors or latency have risen");
        assertThat(advice(List.of("no answer"), List.of())).startsWith("stop: the canary fails");
        assertThat(advice(List.of("Query: AccessDeniedException"), List.of("more have failed")))
                .startsWith("stop: the key lacks rights");
    }
}
