package dev.stator.tools.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node a has just been restarted. Between two readings, each node gets 100 queries. */
class RefusalsTest {
    private final Map<String, Integer> refused = new HashMap<>();
    private int readings;

    private void read(Refusals refusals, int atA, int atB) {
        readings++;
        refused.merge("a", atA, Integer::sum);
        refused.merge("b", atB, Integer::sum);
        refusals.add(
                Map.of(
                        "a",
                        metrics(refused.getOrDefault("a", 0)),
                        "b",
                        metrics(refused.getOrDefault("b", 0))));
    }

    private String metrics(int queries) {
        return """
        stator_request_duration_seconds_count{operation="GetItem",outcome="success"} %d
        stator_request_duration_seconds_count{operation="Query",outcome="refused"} %d
        stator_request_duration_seconds_count{operation="Query",outcome="success"} %d
        """
                .formatted(100_000 * readings, queries, 100 * readings - queries);
    }

    private Refusals after(int count, Map<String, Double> before, int atA, int atB) {
        Refusals refusals = new Refusals("a", before);
        for (int i = 0; i <= count; i++) {
            read(refusals, atA, atB);
        }
        return refusals;
    }

    @Test
    void aRareOperationThatOneNodeKeepsRefusingIsFound() {
        assertThat(after(2, Map.of(), 100, 2).symptom().orElseThrow())
                .startsWith(
                        "a has refused or throttled 200 of 200 Query requests, and no node more than 2.0 %");
    }

    @Test
    void refusalsThatAnotherNodeHasOrHadDoNotCount() {
        assertThat(after(4, Map.of(), 50, 20).symptom()).isEmpty();
        assertThat(after(4, Map.of("Query", 0.2), 50, 0).symptom()).isEmpty();
        assertThat(after(1, Map.of(), 0, 20).highestShares()).containsEntry("Query", 0.2);
    }

    @Test
    void oneBurstOnlyProlongsTheWatch() {
        Refusals refusals = after(1, Map.of(), 100, 0);
        assertThat(refusals.symptom()).isEmpty();
        assertThat(refusals.isInDoubt()).isTrue();

        read(refusals, 0, 0);

        assertThat(refusals.symptom()).isEmpty();
        assertThat(refusals.isInDoubt()).isFalse();
    }

    @Test
    void aNodeWithoutClientsIsMeasuredAndOneWithoutMetricsIsNot() {
        Refusals refusals = new Refusals("a", Map.of());

        refusals.add(Map.of("a", "# The metrics were not gathered"));
        refusals.add(Map.of("a", "# The metrics were not gathered"));

        assertThat(refusals.isMeasured()).isFalse();
        refusals.add(Map.of("a", "stator_replicas 3"));
        refusals.add(Map.of("a", "stator_replicas 3"));
        assertThat(refusals.isMeasured()).isTrue();
    }
}
