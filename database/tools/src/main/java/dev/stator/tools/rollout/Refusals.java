package dev.stator.tools.rollout;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds changed routers that refuse or throttle requests which were served before, as with a
 * configuration that lacks a key.
 *
 * <p>Applications get refusals all the time, and take them along to whichever node they connect to.
 * So for each operation, all changed routers together are compared with the whole cluster before.
 */
final class Refusals {
    private static final Pattern COUNT =
            Pattern.compile(
                    "(?m)^stator_request_duration_seconds_count\\{operation=\"(\\w+)\",outcome=\"(\\w+)\"} ([0-9]{1,18})$");
    private static final double FACTOR = 3;
    private static final double SHARE_MIN = 0.001;
    private static final int READINGS_MIN = 2;
    private static final int REFUSED_MIN = 20;
    private static final int DOUBTFUL_MIN = 5;

    /** Allows for a few readings that fail. */
    private static final int AGE_SECONDS_MAX = 60;

    private final Set<String> changed;
    private final Map<String, Double> usualRates;
    private Map<String, Map<String, Interval.Counts>> totals = Map.of();
    private double readSecond;

    /** The operations that were refused too often at each of the last readings. */
    private Map<String, Streak> streaks = Map.of();

    private double comparedSecond = Double.NEGATIVE_INFINITY;

    private record Streak(int readings, Interval.Counts counts) {
        static final Streak NONE = new Streak(0, Interval.Counts.NONE);
    }

    /**
     * @param usualRates the {@link #usualRates} so far
     */
    Refusals(Set<String> changed, Map<String, Double> usualRates) {
        this.changed = changed;
        this.usualRates = new TreeMap<>(usualRates);
    }

    /**
     * Takes a reading.
     *
     * @param metrics of all routers, in the format of Prometheus
     */
    void add(double second, Map<String, String> metrics) {
        if (!metrics.values().stream().allMatch(text -> text.contains("stator_"))) {
            return;
        }
        Map<String, Map<String, Interval.Counts>> now = new HashMap<>();
        metrics.forEach((node, text) -> now.put(node, parse(text)));
        if (now.keySet().equals(totals.keySet())) {
            compare(now, second - readSecond);
            comparedSecond = second;
        }
        totals = now;
        readSecond = second;
    }

    private static Map<String, Interval.Counts> parse(String metrics) {
        Map<String, Interval.Counts> counts = new HashMap<>();
        for (Matcher line = COUNT.matcher(metrics); line.find(); ) {
            long requests = Long.parseLong(line.group(3));
            boolean isRefused = List.of("refused", "throttled").contains(line.group(2));
            counts.merge(
                    line.group(1),
                    new Interval.Counts(requests, isRefused ? requests : 0),
                    Interval.Counts::plus);
        }
        return counts;
    }

    private void compare(Map<String, Map<String, Interval.Counts>> now, double seconds) {
        List<String> unchanged =
                now.keySet().stream().filter(node -> !changed.contains(node)).toList();
        Map<String, Interval.Counts> beside = growth(now, unchanged);
        Map<String, Streak> next = new TreeMap<>();
        growth(now, changed)
                .forEach((operation, counts) -> {
                    double expected =
                            Math.max(
                                    usualRates.getOrDefault(operation, 0.0) * seconds,
                                    beside.getOrDefault(operation, Interval.Counts.NONE).failed()
                                            * (double) (now.size() - unchanged.size())
                                            / Math.max(1, unchanged.size()));
                    if (counts.failed() > FACTOR * expected && counts.failedShare() > SHARE_MIN) {
                        Streak last = streaks.getOrDefault(operation, Streak.NONE);
                        next.put(
                                operation, new Streak(last.readings + 1, last.counts.plus(counts)));
                    }
                });
        streaks = next;
        Map<String, Interval.Counts> all = growth(now, now.keySet());
        beside.forEach((operation, counts) -> {
            // Clients gather at the routers that have not restarted.
            double refused =
                    Math.min(
                            (double) counts.failed() * now.size() / unchanged.size(),
                            (double) all.getOrDefault(operation, counts).failed());
            usualRates.merge(operation, refused / seconds, Math::max);
        });
    }

    private Map<String, Interval.Counts> growth(
            Map<String, Map<String, Interval.Counts>> now, Collection<String> nodes) {
        Map<String, Interval.Counts> growth = new HashMap<>();
        for (String node : nodes) {
            Map<String, Interval.Counts> earlier = totals.getOrDefault(node, Map.of());
            now.getOrDefault(node, Map.of())
                    .forEach((operation, counts) ->
                            growth.merge(
                                    operation,
                                    counts.minus(
                                            earlier.getOrDefault(operation, Interval.Counts.NONE)),
                                    Interval.Counts::plus));
        }
        return growth;
    }

    /**
     * Returns for each operation the most refusals a second that a cluster of unchanged routers
     * had.
     */
    Map<String, Double> usualRates() {
        return usualRates;
    }

    boolean isMeasured(double second) {
        return second - comparedSecond <= AGE_SECONDS_MAX;
    }

    /** Returns whether refusals have begun, so that the watch must not end yet. */
    boolean isInDoubt() {
        return streaks.values().stream().anyMatch(streak -> streak.counts.failed() >= DOUBTFUL_MIN);
    }

    Optional<String> symptom() {
        return streaks.entrySet().stream()
                .filter(it ->
                        it.getValue().readings >= READINGS_MIN
                                && it.getValue().counts.failed() >= REFUSED_MIN)
                .findFirst()
                .map(it ->
                        String.format(
                                Locale.ROOT,
                                "the changed nodes have refused or throttled %d of %d %s requests, and the cluster did that to %.1f a second before (--allow-refusals accepts this)",
                                it.getValue().counts.failed(),
                                it.getValue().counts.requests(),
                                it.getKey(),
                                usualRates.getOrDefault(it.getKey(), 0.0)));
    }
}
