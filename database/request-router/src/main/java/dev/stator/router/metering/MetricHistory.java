package dev.stator.router.metering;

import dev.stator.protocol.admin.MetricSeries;
import dev.stator.protocol.admin.MetricSeries.Datapoint;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last day of some metrics, in memory, for the console's plots. Each metric has a ring of steps
 * for each resolution, and takes 2.5 KB. Steps follow the wall clock, so that those of all
 * processes cover the same time.
 */
public final class MetricHistory {
    public static final int FINEST_STEP_SECONDS = 10;
    public static final int SECONDS_MAX = 86_400;

    /**
     * One ring of equally long steps.
     *
     * @param offset the ring's first slot in a metric's arrays
     */
    public record Resolution(int stepSeconds, int steps, int offset) {
        /** Returns the finest one that reaches so far back, or else the coarsest. */
        public static Resolution reaching(int seconds) {
            return RESOLUTIONS.stream()
                    .filter(each -> each.stepSeconds * each.steps >= seconds)
                    .findFirst()
                    .orElse(RESOLUTIONS.getLast());
        }

        /** Returns when the oldest step began that the ring still holds. */
        public long fromSecond(long nowSecond) {
            return Math.max(0, nowSecond / stepSeconds - steps + 1) * stepSeconds;
        }

        private int slot(long second) {
            return offset + Math.floorMod(second / stepSeconds, steps);
        }

        private int number(long second) {
            return (int) (second / stepSeconds);
        }
    }

    private static final List<Resolution> RESOLUTIONS =
            List.of(
                    new Resolution(FINEST_STEP_SECONDS, 90, 0),
                    new Resolution(60, 60, 90),
                    new Resolution(900, 96, 150));
    private static final int SLOTS = RESOLUTIONS.stream().mapToInt(Resolution::steps).sum();

    /**
     * The slots of one metric. Each stores the number of its step, so a clock jump shows no value
     * twice.
     */
    private static final class Rings {
        final int[] numbers = new int[SLOTS];
        final float[] sums = new float[SLOTS];
        final char[] counts = new char[SLOTS];
    }

    private final SortedMap<String, Rings> metrics = new TreeMap<>();

    /**
     * @param name one of a fixed set
     * @param value not negative
     */
    public void add(String name, long second, double value) {
        Rings rings = metrics.computeIfAbsent(name, _ -> new Rings());
        for (Resolution resolution : RESOLUTIONS) {
            int slot = resolution.slot(second);
            if (rings.numbers[slot] != resolution.number(second)) {
                rings.numbers[slot] = resolution.number(second);
                rings.sums[slot] = 0;
                rings.counts[slot] = 0;
            }
            rings.sums[slot] += (float) value;
            rings.counts[slot] = (char) Math.min(rings.counts[slot] + 1, Character.MAX_VALUE);
        }
    }

    /**
     * Returns the sum of the values of each step.
     *
     * @param index labels the series
     */
    public List<MetricSeries> sums(Resolution resolution, long nowSecond, String index) {
        return read(resolution, nowSecond, index, false);
    }

    /** Returns the average of the values of each step. */
    public List<MetricSeries> averages(Resolution resolution, long nowSecond) {
        return read(resolution, nowSecond, "", true);
    }

    private List<MetricSeries> read(
            Resolution resolution, long nowSecond, String index, boolean isAverage) {
        List<MetricSeries> all = new ArrayList<>();
        metrics.forEach((name, rings) -> {
            List<Datapoint> points = new ArrayList<>();
            for (long second = resolution.fromSecond(nowSecond);
                    second <= nowSecond;
                    second += resolution.stepSeconds) {
                int slot = resolution.slot(second);
                if (rings.numbers[slot] == resolution.number(second) && rings.counts[slot] > 0) {
                    double sum = rings.sums[slot];
                    points.add(new Datapoint(second, isAverage ? sum / rings.counts[slot] : sum));
                }
            }
            all.add(new MetricSeries(name, index, points));
        });
        return all;
    }
}
