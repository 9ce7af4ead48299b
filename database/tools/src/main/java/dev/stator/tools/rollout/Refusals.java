package dev.stator.tools.rollout;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds a node that refuses or throttles requests which the others serve, as with a configuration
 * that lacks a key. Applications get refusals all the time, so it compares shares, for each
 * operation.
 */
final class Refusals {
    private static final String ALL = "all";
    private static final Pattern COUNT =
            Pattern.compile(
                    "(?m)^stator_request_duration_seconds_count\\{operation=\"(\\w+)\",outcome=\"(\\w+)\"} ([0-9]{1,18})$");
    private static final double SHARE_FACTOR = 3;
    private static final double SHARE_SLACK = 0.01;
    private static final int READINGS_MIN = 2;
    private static final int REFUSED_MIN = 20;
    private static final int DOUBTFUL_MIN = 5;

    private final String node;
    private final Map<String, Double> sharesBefore;
    private final Map<String, Map<String, Interval.Counts>> totals = new HashMap<>();
    private final Map<String, Double> highestShares = new TreeMap<>();

    /** The operations that were refused too often at each of the last readings. */
    private Map<String, Streak> streaks = Map.of();

    private boolean isMeasured;

    private record Streak(int readings, Interval.Counts counts, double usualShare) {}

    /**
     * @param sharesBefore the {@link #highestShares} before the node's restart
     */
    Refusals(String node, Map<String, Double> sharesBefore) {
        this.node = node;
        this.sharesBefore = sharesBefore;
    }

    /** Takes a reading of some nodes' metrics, in the format of Prometheus. */
    void add(Map<String, String> metrics) {
        if (!metrics.values().stream().allMatch(text -> text.contains("stator_"))) {
            return;
        }
        isMeasured = totals.containsKey(node);
        Map<String, Double> usual = new HashMap<>(sharesBefore);
        Map<String, Interval.Counts> own = new TreeMap<>();
        metrics.forEach((name, text) ->
                growth(name, parse(text))
                        .forEach((operation, counts) -> {
                            highestShares.merge(operation, counts.failedShare(), Math::max);
                            if (name.equals(node)) {
                                own.put(operation, counts);
                            } else {
                                usual.merge(operation, counts.failedShare(), Math::max);
                            }
                        }));

        Map<String, Streak> next = new TreeMap<>();
        own.forEach((operation, counts) -> {
            double share = usual.getOrDefault(operation, 0.0);
            if (counts.failedShare() > SHARE_FACTOR * share + SHARE_SLACK) {
                Streak last =
                        streaks.getOrDefault(operation, new Streak(0, Interval.Counts.NONE, 0));
                next.put(operation, new Streak(last.readings + 1, last.counts.plus(counts), share));
            }
        });
        streaks = next;
    }

    private static Map<String, Interval.Counts> parse(String metrics) {
        Map<String, Interval.Counts> counts = new HashMap<>();
        for (Matcher line = COUNT.matcher(metrics); line.find(); ) {
            long requests = Long.parseLong(line.group(3));
            boolean isRefused = List.of("refused", "throttled").contains(line.group(2));
            for (String operation : List.of(line.group(1), ALL)) {
                counts.merge(
                        operation,
                        new Interval.Counts(requests, isRefused ? requests : 0),
                        Interval.Counts::plus);
            }
        }
        return counts;
    }

    private Map<String, Interval.Counts> growth(String name, Map<String, Interval.Counts> now) {
        Map<String, Interval.Counts> earlier = totals.put(name, now);
        Map<String, Interval.Counts> growth = new HashMap<>();
        if (earlier != null) {
            now.forEach((operation, counts) ->
                    growth.put(
                            operation,
                            counts.minus(earlier.getOrDefault(operation, Interval.Counts.NONE))));
            growth.values().removeIf(counts -> counts.requests() <= 0 || counts.failed() < 0);
        }
        return growth;
    }

    /** Returns for each operation the highest share of refusals that any node had. */
    Map<String, Double> highestShares() {
        return highestShares;
    }

    boolean isMeasured() {
        return isMeasured;
    }

    /** Returns whether refusals have begun too recently to tell whether they will last. */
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
                                "%s has refused or throttled %d of %d %srequests, and no node more than %.1f %% before or beside it; add --allow-refusals if you want that",
                                node,
                                it.getValue().counts.failed(),
                                it.getValue().counts.requests(),
                                it.getKey().equals(ALL) ? "" : it.getKey() + " ",
                                100 * it.getValue().usualShare));
    }
}
