package dev.stator.protocol.admission;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;

/**
 * The throttling that is in force at a node. Routers and shards read it for each request, so that
 * they follow a change at once.
 *
 * @param mode of the cluster; a {@link ThrottlingTag} can make one table stricter
 * @param isAvailable false below the feature level of throttling, where tags have no effect either
 */
public record Throttling(ThrottlingMode mode, ThrottlingSetting setting, boolean isAvailable) {
    /** The default state of a cluster. */
    public static final Throttling OFF = of(ThrottlingMode.OFF, ThrottlingSetting.DEFAULT);

    public static final Throttling UNAVAILABLE =
            new Throttling(ThrottlingMode.OFF, ThrottlingSetting.DEFAULT, false);

    /** Combines a node's configured mode with the cluster's setting, whose mode wins. */
    public static Throttling of(ThrottlingMode configured, ThrottlingSetting setting) {
        return new Throttling(setting.mode().orElse(configured), setting, true);
    }

    /** Returns this state, or the unavailable one if the feature level is too low. */
    public Throttling atLevel(int inForce) {
        return inForce < FeatureLevel.THROTTLING ? UNAVAILABLE : this;
    }

    /** Returns the mode for the requests to a table and to its indexes. */
    public ThrottlingMode modeOf(TableDescriptor table) {
        ThrottlingTag tag = isAvailable ? ThrottlingTag.of(table) : null;
        return tag == null || tag.mode().compareTo(mode) < 0 ? mode : tag.mode();
    }
}
