package dev.stator.controlplane.autoadmin.records;

import dev.stator.replication.GroupId;

/**
 * The lowest identifiers of tables and groups that were never allocated.
 *
 * @param version rises with every change; zero until the first write
 */
public record Counters(long nextTable, long nextGroup, long version) {
    static final Counters FIRST = new Counters(1, GroupId.SYSTEM.value() + 1, 0);

    /** Returns the counters after allocating this many tables or indexes, and this many groups. */
    public Counters after(int tables, int groups) {
        return new Counters(nextTable + tables, nextGroup + groups, version + 1);
    }

    /** Returns whether neither counter is above its counterpart in the others. */
    boolean areWithin(Counters others) {
        return nextTable <= others.nextTable && nextGroup <= others.nextGroup;
    }
}
