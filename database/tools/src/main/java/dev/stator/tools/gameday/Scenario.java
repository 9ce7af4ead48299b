package dev.stator.tools.gameday;

import java.util.Locale;

/** The scenarios, in the order in which they run. The manual states the same objectives. */
public enum Scenario {
    RACK_LOST(
            "A rack with a storage node and a MemDS node loses its power, until log replicas take over.",
            new Objectives(10, 5, 60, 99.9)),
    ZONE_LOST(
            "The zone that runs the control plane loses its power.",
            new Objectives(10, 5, 60, 99.9)),
    MEMDS_LOST(
            "All MemDS nodes lose their power, and come back empty.",
            new Objectives(10, 2, 30, 99.9)),
    GAC_LOST(
            "All GAC nodes are cut off, while a throttled table is offered twice its provisioned capacity.",
            new Objectives(10, 2, 30, 99.9)),
    ARCHIVE_AWAY("The directory of the archive disappears.", new Objectives(15, 1, 30, 99.9)),
    SLOW_DISK(
            "Each sync takes 2 s on the node that runs the control plane.",
            new Objectives(10, 5, 30, 99.9)),
    HOT_KEY(
            "64 more clients increment one item of the clients' table, without a pause.",
            new Objectives(15, 1, 15, 99.9)),
    RETRY_STORM(
            "Ever more clients of another account give up after 1 s and retry at once.",
            new Objectives(20, 5, 15, 99.9)),
    COLD_RESTART(
            "All nodes lose their power at the same time, and start again.",
            new Objectives(45, 45, 60, 0)),
    REGION_LOST(
            "One of the two regions of a global table loses its link and then its power. The clients fail over, and back.",
            new Objectives(20, 2, 60, 99.9));

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // A record of numbers.
    private final Objectives objectives;

    Scenario(String description, Objectives objectives) {
        this.description = description;
        this.objectives = objectives;
    }

    /** Returns the name by which users choose it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String description() {
        return description;
    }

    /** Returns whether it needs two clusters in place of the usual one. */
    boolean needsRegions() {
        return this == REGION_LOST;
    }

    Objectives objectives() {
        return objectives;
    }
}
