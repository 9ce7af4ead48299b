package dev.stator.tools.canary;

import dev.stator.interchange.canary.Call;
import dev.stator.interchange.canary.Outcome;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;

/** The outcomes of the rounds through one endpoint. */
public final class EndpointTally {
    static final int PROBLEMS_MAX = 20;
    static final String OTHER_PROBLEMS = "other problems";

    private static final int DIGITS = 2;
    private static final double MICROS_PER_MILLI = 1_000;

    private final String endpoint;
    private final Map<Call, Histogram> passedMicros = new EnumMap<>(Call.class);
    private final Map<Call, Long> failed = new EnumMap<>(Call.class);
    private final Map<String, Long> problems = new LinkedHashMap<>();
    private long wrong;
    private int rounds;

    EndpointTally(String endpoint) {
        this.endpoint = endpoint;
    }

    void add(List<Outcome> round) {
        rounds++;
        for (Outcome outcome : round) {
            if (outcome.passed()) {
                passedMicros
                        .computeIfAbsent(outcome.call(), _ -> new Histogram(DIGITS))
                        .recordValue(TimeUnit.NANOSECONDS.toMicros(outcome.nanos()));
            } else {
                failed.merge(outcome.call(), 1L, Long::sum);
                note(outcome);
            }
        }
    }

    private void note(Outcome failure) {
        wrong += failure.result() == Outcome.Result.WRONG ? 1 : 0;
        String problem = failure.problem();
        if (!problem.isEmpty()) {
            boolean fits = problems.size() < PROBLEMS_MAX || problems.containsKey(problem);
            problems.merge(fits ? problem : OTHER_PROBLEMS, 1L, Long::sum);
        }
    }

    public String endpoint() {
        return endpoint;
    }

    public int rounds() {
        return rounds;
    }

    /** Sums up some operations. Latencies are those of the calls that passed. */
    public CallStats of(Predicate<Call> wanted) {
        Histogram micros = new Histogram(DIGITS);
        long failures = 0;
        for (Call call : Call.values()) {
            if (wanted.test(call)) {
                failures += failed.getOrDefault(call, 0L);
                if (passedMicros.containsKey(call)) {
                    micros.add(passedMicros.get(call));
                }
            }
        }
        return new CallStats(
                micros.getTotalCount() + failures,
                failures,
                micros.getValueAtPercentile(50) / MICROS_PER_MILLI,
                micros.getValueAtPercentile(99) / MICROS_PER_MILLI);
    }

    public CallStats total() {
        return of(_ -> true);
    }

    /** Returns how many of the failed calls had a wrong answer. */
    long wrong() {
        return wrong;
    }

    /** Returns how often each problem occurred, the earliest first. */
    public Map<String, Long> problems() {
        return problems;
    }
}
