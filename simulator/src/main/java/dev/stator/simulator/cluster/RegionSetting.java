package dev.stator.simulator.cluster;

/**
 * The region of a cluster.
 *
 * @param retentionMillis for how long its nodes keep stream records
 */
public record RegionSetting(String name, long retentionMillis) {
    /** The only cluster of a history. It deletes no stream record. */
    public static final RegionSetting ALONE = new RegionSetting("local", Long.MAX_VALUE / 4);

    /** Returns the prefix of its nodes' names in the trace. */
    String prefix() {
        return equals(ALONE) ? "" : name + "/";
    }
}
