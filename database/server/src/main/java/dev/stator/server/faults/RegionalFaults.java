package dev.stator.server.faults;

/**
 * What the faults of one region remember. The identities of tables are unique only within a region.
 *
 * @param failures for each request, how often in a row it has failed
 * @param transactedItems the items that transactions have written or checked
 * @param tokens of the transactions that may have committed
 */
record RegionalFaults(
        OldVersions oldVersions,
        PausedIndexes pausedIndexes,
        SlowTables slowTables,
        LateExpiry lateExpiry,
        RecentKeys failures,
        RecentKeys transactedItems,
        RecentKeys tokens) {

    /**
     * @param bytesMax bounds the old versions of items
     */
    RegionalFaults(long bytesMax, LateExpiry lateExpiry) {
        this(
                new OldVersions(bytesMax / 2),
                new PausedIndexes(bytesMax / 2),
                new SlowTables(),
                lateExpiry,
                new RecentKeys(),
                new RecentKeys(),
                new RecentKeys());
    }
}
