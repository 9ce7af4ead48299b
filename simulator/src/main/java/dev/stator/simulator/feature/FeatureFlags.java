package dev.stator.simulator.feature;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The features that are forced on or off.
 *
 * @param drawsOthers whether the seed decides the rest; otherwise they are off
 */
public record FeatureFlags(Set<Feature> on, Set<Feature> off, boolean drawsOthers) {
    public static final FeatureFlags NONE = new FeatureFlags(Set.of(), Set.of(), true);

    private static final Set<Feature> OF_RECOVERY =
            Set.of(Feature.RECOVERY, Feature.ARCHIVE, Feature.SPLITS);

    /**
     * @throws IllegalArgumentException if no history can satisfy the flags
     */
    public FeatureFlags {
        on = union(on, Set.of());
        off = union(off, Set.of());
        for (Feature feature : on) {
            if (off.contains(feature)) {
                throw new IllegalArgumentException(
                        "A history cannot be with and without %s.".formatted(feature.optionName()));
            }
            if (feature.prerequisite().filter(off::contains).isPresent()) {
                throw new IllegalArgumentException(
                        "A history with %s has %s too."
                                .formatted(
                                        feature.optionName(),
                                        feature.prerequisite().orElseThrow().optionName()));
            }
            if (on.contains(Feature.RECOVERY) && !OF_RECOVERY.contains(feature)) {
                throw new IllegalArgumentException(
                        "A recovery history has no %s.".formatted(feature.optionName()));
            }
        }
    }

    private static Set<Feature> union(Collection<Feature> some, Collection<Feature> more) {
        Set<Feature> all = EnumSet.noneOf(Feature.class);
        all.addAll(some);
        all.addAll(more);
        return Collections.unmodifiableSet(all);
    }

    public FeatureFlags with(Collection<Feature> more) {
        return new FeatureFlags(union(on, more), off, drawsOthers);
    }

    public FeatureFlags without(Collection<Feature> more) {
        return new FeatureFlags(on, union(off, more), drawsOthers);
    }

    public FeatureFlags withoutOthers() {
        return new FeatureFlags(on, off, false);
    }

    /** Returns the features of a seed's history. */
    public Set<Feature> draw(long seed) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            if (on.contains(feature) || (mayDraw(feature) && feature.isDrawnBy(seed))) {
                features.add(feature);
                feature.prerequisite().ifPresent(features::add);
            }
        }
        if (features.contains(Feature.RECOVERY)) {
            features.retainAll(OF_RECOVERY);
        }
        return Collections.unmodifiableSet(features);
    }

    private boolean mayDraw(Feature feature) {
        return drawsOthers
                && !off.contains(feature)
                && feature.prerequisite().filter(off::contains).isEmpty()
                && (feature != Feature.RECOVERY || OF_RECOVERY.containsAll(on));
    }

    /** Returns the names as the command line takes them. */
    public static String namesOf(Collection<Feature> features) {
        return features.stream().map(Feature::optionName).collect(Collectors.joining(","));
    }
}
