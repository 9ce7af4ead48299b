package dev.stator.controlplane.autoadmin.splits;

import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The requests of each partition over the last day, at three resolutions. Each resolution is a ring
 * of steps, and a step keeps the highest rate that was sampled within it. A partition without
 * requests takes no memory, any other about 1 KB. The history ends with the term.
 */
final class HeatHistory {
    static final int STEPS = 90;
    static final int GROUPS_MAX = 20_000;
    static final int SAMPLE_SECONDS = 10;

    /** Higher rates are kept as this one. */
    static final int RATE_MAX = Character.MAX_VALUE;

    /** The samples in a step of each resolution. The rings hold 15 minutes, 3 hours and a day. */
    private static final List<Integer> SAMPLES_PER_STEP = List.of(1, 12, 96);

    /** The rings of all resolutions, one after the other. */
    private static final class Rings {
        final char[] reads = new char[SAMPLES_PER_STEP.size() * STEPS];
        final char[] writes = new char[SAMPLES_PER_STEP.size() * STEPS];
    }

    private final SortedMap<GroupId, Rings> groups = new TreeMap<>();
    private final long beganNanos;

    /**
     * The number of the last sample. Sample n covers the period that ends n + 1 periods after the
     * start.
     */
    private long last = -1;

    HeatHistory(long nowNanos) {
        beganNanos = nowNanos;
    }

    private long sampleAt(long nowNanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nowNanos - beganNanos) / SAMPLE_SECONDS - 1;
    }

    /** Takes a sample if one is due. */
    void sample(long nowNanos, SplitFindings findings, Predicate<GroupId> exists) {
        long number = sampleAt(nowNanos);
        if (number <= last) {
            return;
        }
        groups.keySet().removeIf(exists.negate());
        groups.values().forEach(rings -> beginSteps(rings, number));
        last = number;
        if (groups.size() >= GROUPS_MAX) {
            groups.keySet().retainAll(findings.groups());
        }
        for (GroupId group : findings.groups()) {
            SplitFinding finding = findings.of(group);
            boolean fits = groups.size() < GROUPS_MAX || groups.containsKey(group);
            if (finding.load() > 0 && fits && exists.test(group)) {
                Rings rings = groups.computeIfAbsent(group, _ -> new Rings());
                raise(rings.reads, finding.readsPerSecond());
                raise(rings.writes, finding.writesPerSecond());
            }
        }
    }

    /** Empties the slots of the steps that have begun since the last sample. */
    private void beginSteps(Rings rings, long number) {
        for (int resolution = 0; resolution < SAMPLES_PER_STEP.size(); resolution++) {
            long newest = stepOf(number, resolution);
            long first = Math.max(stepOf(last, resolution), newest - STEPS) + 1;
            for (long step = first; step <= newest; step++) {
                rings.reads[slot(resolution, step)] = 0;
                rings.writes[slot(resolution, step)] = 0;
            }
        }
    }

    private void raise(char[] rates, long rate) {
        for (int resolution = 0; resolution < SAMPLES_PER_STEP.size(); resolution++) {
            int slot = slot(resolution, stepOf(last, resolution));
            rates[slot] = (char) Math.clamp(rate, rates[slot], RATE_MAX);
        }
    }

    private static long stepOf(long sample, int resolution) {
        return Math.floorDiv(sample, (int) SAMPLES_PER_STEP.get(resolution));
    }

    private static int slot(int resolution, long step) {
        return resolution * STEPS + (int) (step % STEPS);
    }

    /** Returns the finest resolution that reaches so far back, or else the coarsest. */
    HeatWindow window(int seconds) {
        int resolution = 0;
        while (resolution + 1 < SAMPLES_PER_STEP.size()
                && SAMPLES_PER_STEP.get(resolution) * SAMPLE_SECONDS * STEPS < seconds) {
            resolution++;
        }
        return new HeatWindow(resolution);
    }

    /** The steps that one resolution holds now. Valid until the next sample. */
    final class HeatWindow {
        private final int resolution;
        private final long first;
        private final long newest;

        private HeatWindow(int resolution) {
            this.resolution = resolution;
            newest = stepOf(last, resolution);
            first = Math.max(0, newest - STEPS + 1);
        }

        /** Returns the groups that have had requests. */
        Set<GroupId> groups() {
            return groups.keySet();
        }

        int stepSeconds() {
            return SAMPLES_PER_STEP.get(resolution) * SAMPLE_SECONDS;
        }

        long fromNanos() {
            return beganNanos + TimeUnit.SECONDS.toNanos(first * stepSeconds());
        }

        /** Returns the highest load of any step, in the units of {@link SplitFinding#load}. */
        long peak(GroupId group) {
            Rings rings = groups.get(group);
            long peak = 0;
            for (long step = first; rings != null && step <= newest; step++) {
                int slot = slot(resolution, step);
                long writes = rings.writes[slot];
                peak = Math.max(peak, rings.reads[slot] + SplitFinding.WRITE_WEIGHT * writes);
            }
            return peak;
        }

        List<Integer> reads(GroupId group) {
            return steps(groups.getOrDefault(group, new Rings()).reads);
        }

        List<Integer> writes(GroupId group) {
            return steps(groups.getOrDefault(group, new Rings()).writes);
        }

        private List<Integer> steps(char[] rates) {
            List<Integer> steps = new ArrayList<>();
            for (long step = first; step <= newest; step++) {
                steps.add((int) rates[slot(resolution, step)]);
            }
            return steps;
        }
    }
}
