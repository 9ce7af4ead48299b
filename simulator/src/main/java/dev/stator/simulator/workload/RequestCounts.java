package dev.stator.simulator.workload;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts the results of each kind of request. */
public final class RequestCounts {
    /** The ways a request can end. */
    public enum ResultKind {
        SERVED(""),
        CONDITION_FAILED("not met "),
        CANCELED("cancelled "),
        NOTHING_DONE("not done "),
        THROTTLED("throttled "),
        UNKNOWN("unknown "),
        REFUSED("refused ");

        private final String label;

        ResultKind(String label) {
            this.label = label;
        }
    }

    private final Map<String, Map<ResultKind, Long>> counts = new TreeMap<>();

    void count(String request, ResultKind result) {
        counts.computeIfAbsent(request, _ -> new EnumMap<>(ResultKind.class))
                .merge(result, 1L, Long::sum);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        counts.forEach((request, results) -> {
            text.append(text.isEmpty() ? "" : ", ").append(request);
            results.forEach((result, count) -> text.append(' ').append(result.label).append(count));
        });
        return text.toString();
    }
}
