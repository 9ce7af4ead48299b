package dev.stator.api.catalogue;

/** How the requests of an operation count for the tables that they use. */
public enum Metering {
    /** They count for no table. */
    NONE,

    /** They count in the metrics of the stream's table, and consume no capacity. */
    RECORDS,

    /**
     * They count in the metrics and the availability of each table, and consume capacity. A request
     * is admitted or throttled as a whole.
     */
    ITEMS,

    /** As {@link #ITEMS}, but each item is admitted by itself. */
    BATCH;

    public boolean consumesCapacity() {
        return this == ITEMS || this == BATCH;
    }
}
