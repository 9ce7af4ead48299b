package dev.stator.server.faults;

/**
 * What the faults of one region remember. The identities of tables are unique only within a region.
 *
 * @param failures for each request, how often in a row it has failed
 * @param transactedItems the items that transactions have written or checked
 * @param tokens of the transactions that may have committed
 * @param pageSeeds for each request, what decides where its page ends
 */
record RegionalFaults(
        OldVersions oldVersions,
        PausedIndexes pausedIndexes,
        Turns turns,
        SlowTables slowTables,
        LateExpiry lateExpiry,
        RecentKeys failures,
        RecentKeys transactedItems,
        RecentKeys tokens,
        RecentKeys pageSeeds) {

    /**
     * @param bytesMax bounds the old items of stale reads, and again those of paused indexes
     */
    RegionalFaults(long bytesMax, LateExpiry lateExpiry) {
        this(
                new OldVersions(bytesMax),
                new PausedIndexes(bytesMax),
                new Turns(),
                new SlowTables(),
                lateExpiry,
                new RecentKeys(),
                new RecentKeys(),
                new RecentKeys(),
                new RecentKeys());
    }
}
