package dev.stator.tools.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each of the routers a, b and c gets 1,000 queries between two readings. */
class RefusalsTest {
    private final int[] refused = new int[3];
    private int readings;

    private Refusals read(Refusals refusals, int times, int... atEach) {
        for (int i = 0; i < times; i++) {
            readings++;
            Arrays.setAll(refused, node -> refused[node] + atEach[node]);
            refusals.add(
                    15.0 * readings, Map.of("a", metrics(0), "b", metrics(1), "c", metrics(2)));
        }
        return refusals;
    }

    private String metrics(int node) {
        return """
        stator_request_duration_seconds_count{operation="GetItem",outcome="success"} %d
        stator_request_duration_seconds_count{operation="Query",outcome="refused"} %d
        stator_request_duration_seconds_count{operation="Query",outcome="success"} %d
        """
                .formatted(1_000_000 * readings, refused[node], 1_000 * readings - refused[node]);
    }

    private Map<String, Double> usual(int... atEach) {
        return read(new Refusals(Set.of(), Map.of()), 2, atEach).usualRates();
    }

    @Test
    void aRareOperationThatAChangedNodeKeepsRefusingIsFound() {
        Refusals refusals = new Refusals(Set.of("a"), usual(15, 15, 15));

        assertThat(read(refusals, 3, 1_000, 15, 15).symptom().orElseThrow())
                .contains("2000 of 2000 Query requests", "3.0 a second before");
    }

    @Test
    void clientsThatMeetAChangedNodeOnlyAtALaterRestartAreFound() {
        Refusals first = read(new Refusals(Set.of("a"), usual(0, 0, 0)), 3, 0, 0, 0);
        Refusals last = new Refusals(Set.of("a", "b", "c"), first.usualRates());

        assertThat(first.symptom()).isEmpty();
        assertThat(read(last, 3, 500, 500, 0).symptom()).isPresent();
    }

    @Test
    void refusalsThatMoveWithTheirClientsOrRiseAtOldNodesTooDoNotCount() {
        Refusals moved = new Refusals(Set.of("a"), usual(0, 300, 300));
        assertThat(read(moved, 4, 600, 0, 0).symptom()).isEmpty();

        Refusals risen = new Refusals(Set.of("a"), usual(0, 0, 0));
        assertThat(read(risen, 4, 500, 300, 300).symptom()).isEmpty();
        Refusals last = new Refusals(Set.of("a", "b", "c"), risen.usualRates());
        assertThat(read(last, 4, 500, 300, 300).symptom()).isEmpty();
    }

    @Test
    void refusalsThatGatherAtTheLastUnchangedNodeDoNotRaiseTheUsualRate() {
        Refusals second = new Refusals(Set.of("a", "b"), usual(50, 50, 50));

        assertThat(read(second, 3, 0, 0, 150).usualRates()).containsEntry("Query", 10.0);
    }

    @Test
    void oneBurstOnlyProlongsTheWatch() {
        Refusals refusals = read(new Refusals(Set.of("a"), Map.of()), 2, 100, 0, 0);
        assertThat(refusals.symptom()).isEmpty();
        assertThat(refusals.isInDoubt()).isTrue();

        read(refusals, 1, 0, 0, 0);

        assertThat(refusals.symptom()).isEmpty();
        assertThat(refusals.isInDoubt()).isFalse();
    }

    @Test
    void aNodeWithoutClientsIsMeasuredAndOneWithoutMetricsIsNot() {
        Refusals refusals = new Refusals(Set.of("a"), Map.of());

        refusals.add(0, Map.of("a", "# The metrics were not gathered"));
        refusals.add(15, Map.of("a", "# The metrics were not gathered"));
        assertThat(refusals.isMeasured(15)).isFalse();

        refusals.add(30, Map.of("a", "stator_replicas 3"));
        refusals.add(45, Map.of("a", "stator_replicas 3"));
        assertThat(refusals.isMeasured(45)).isTrue();
        assertThat(refusals.isMeasured(120)).isFalse();
    }
}
