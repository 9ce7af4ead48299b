package dev.stator.simulator.feature;

import dev.stator.simulator.engine.EventCounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Counts the histories in which two features were both active during faults. */
public final class FeaturePairs {
    public static final List<Feature> COUNTED =
            Arrays.stream(Feature.values())
                    .filter(each -> each.activityEvent().isPresent())
                    .toList();

    private final long[][] histories = new long[COUNTED.size()][COUNTED.size()];

    /** Returns those of a history's features that were active between two counts of its events. */
    public static Set<Feature> activeBetween(
            Set<Feature> features, EventCounts from, EventCounts to) {
        Set<Feature> active = EnumSet.noneOf(Feature.class);
        for (Feature feature : features) {
            if (feature.activityEvent()
                    .filter(event -> to.times(event) > from.times(event))
                    .isPresent()) {
                active.add(feature);
            }
        }
        return active;
    }

    /** Counts the features that were active in one history. */
    public void add(Set<Feature> active) {
        for (Feature one : active) {
            for (Feature other : active) {
                histories[COUNTED.indexOf(one)][COUNTED.indexOf(other)]++;
            }
        }
    }

    /** Returns the pairs that have never met, each like {@code archive+triggers}. */
    public List<String> missing() {
        List<String> missing = new ArrayList<>();
        for (int row = 0; row < COUNTED.size(); row++) {
            for (int column = row + 1; column < COUNTED.size(); column++) {
                if (histories[row][column] == 0) {
                    missing.add(
                            COUNTED.get(row).optionName() + "+" + COUNTED.get(column).optionName());
                }
            }
        }
        return missing;
    }

    /** Returns a table of the counts. {@code bin/soak} reads its last line. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("histories in which two features met under faults");
        lines.add(row("", COUNTED.stream().map(Feature::optionName).toList()));
        for (int row = 0; row < COUNTED.size(); row++) {
            lines.add(
                    row(
                            COUNTED.get(row).optionName(),
                            Arrays.stream(histories[row], 0, row + 1).boxed().toList()));
        }
        lines.add("never met: " + (missing().isEmpty() ? "none" : String.join(" ", missing())));
        return lines;
    }

    private static String row(String name, List<?> cells) {
        StringBuilder row = new StringBuilder(String.format(Locale.ROOT, "%-10s", name));
        cells.forEach(cell -> row.append(String.format(Locale.ROOT, " %10s", cell)));
        return row.toString();
    }
}
