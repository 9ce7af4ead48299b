package dev.stator.tools.gameday;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** What the clients saw in one scenario. */
record CallHistory(List<ClientCall> all) {
    CallHistory {
        all = all.stream().sorted(Comparator.comparingLong(ClientCall::dueMillis)).toList();
    }

    long count(Predicate<ClientCall> which) {
        return all.stream().filter(which).count();
    }

    /** Returns the time in which at least one failed or slow call was in flight. */
    long disruptionMillis() {
        long sum = 0;
        long countedUntil = Long.MIN_VALUE;
        for (ClientCall call : all) {
            if (call.isDisrupted() && call.endMillis() > countedUntil) {
                sum += call.endMillis() - Math.max(countedUntil, call.dueMillis());
                countedUntil = call.endMillis();
            }
        }
        return sum;
    }

    /** Counts calls for each second, by when they were due. */
    double[] countBySecond(Predicate<ClientCall> which) {
        return bySecond(calls -> (double) calls.stream().filter(which).count());
    }

    /** Returns a quantile of the latency in milliseconds for each second, failed calls included. */
    double[] latencyBySecond(double quantile) {
        return bySecond(calls -> {
            long[] sorted = calls.stream().mapToLong(ClientCall::latencyMillis).sorted().toArray();
            return sorted.length == 0 ? 0 : (double) sorted[(int) (quantile * (sorted.length - 1))];
        });
    }

    /** Computes a figure for each second but the last, which is incomplete. */
    private double[] bySecond(ToDoubleFunction<List<ClientCall>> figure) {
        Map<Long, List<ClientCall>> seconds =
                all.stream().collect(Collectors.groupingBy(call -> call.dueMillis() / 1_000));
        return LongStream.range(0, all.isEmpty() ? 0 : all.getLast().dueMillis() / 1_000)
                .mapToDouble(
                        second -> figure.applyAsDouble(seconds.getOrDefault(second, List.of())))
                .toArray();
    }
}
