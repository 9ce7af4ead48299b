package dev.stator.core.autoadmin;

import dev.stator.core.wire.GroupRanges;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * Which groups have ended: their identifiers were given, no table has them, and no write that names
 * them can still take effect. What has ended stays so, whoever leads later.
 *
 * <ul>
 *   <li>A later auto-admin gives higher identifiers than those which this one knew as given before
 *       it last proved that it leads.
 *   <li>No write of an earlier one takes effect after this one has read the tables, since the
 *       {@linkplain SystemPartition system group} serves each in its own term only.
 *   <li>A task of this one ends when the outcome of its writes is known. The exception is a
 *       creation, whose groups then count as living until it is found, or the term ends.
 * </ul>
 */
final class EndedGroups {
    /** Living groups that one slice reaches over. A range takes some three bytes. */
    static final int SLICE_GROUPS = 1_024;

    private static final long START = Counters.FIRST.nextGroup();

    /** No task under way was given an identifier below this one. */
    private long settled = START;

    /** What that was before the last proof. */
    private long proven = START;

    /** Groups of tables whose creation may yet take effect. */
    private final NavigableMap<GroupId, TableId> inDoubt = new TreeMap<>();

    private long next = START;

    /** No task is under way, and the identifiers below this one are given. */
    void settled(long nextGroup) {
        settled = nextGroup;
    }

    /** Returns what is to be run if this auto-admin proves from now on that it leads. */
    Runnable beginProof() {
        long before = settled;
        return () -> proven = Math.max(proven, before);
    }

    /** The write that creates the table was sent, and may yet take effect. */
    void doubt(TableRecord record) {
        record.replicas().forEach(replica -> inDoubt.put(replica.group(), record.id()));
    }

    /** The table is stored. The write that creates it is sent once. */
    void created(TableId table) {
        inDoubt.values().removeIf(table::equals);
    }

    /**
     * Some of the groups that have ended, and all of them in turn.
     *
     * @param living the groups of all tables
     */
    GroupRanges nextSlice(NavigableSet<GroupId> living) {
        List<GroupRanges.Range> ended = new ArrayList<>();
        long from = next;
        for (int passed = 0; passed < SLICE_GROUPS && from < proven; passed++) {
            long until =
                    Math.min(firstFrom(from, living), firstFrom(from, inDoubt.navigableKeySet()));
            if (from < until) {
                ended.add(new GroupRanges.Range(from, until - 1));
            }
            from = until + 1;
        }
        next = from < proven ? from : START;
        return new GroupRanges(ended);
    }

    private long firstFrom(long from, NavigableSet<GroupId> groups) {
        GroupId first = groups.ceiling(new GroupId(from));
        return first == null ? proven : Math.min(proven, first.value());
    }
}
