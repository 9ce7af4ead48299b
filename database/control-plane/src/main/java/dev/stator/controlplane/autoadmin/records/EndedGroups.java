package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.table.TableId;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * Determines which groups have ended. A group has ended if its identifier was allocated, no table
 * has it, and no write that names it can still take effect. That is final, whichever auto-admin
 * leads later, for three reasons:
 *
 * <ul>
 *   <li>A later auto-admin allocates only identifiers above those that this one knew as allocated
 *       before it last confirmed its leadership.
 *   <li>No write of an earlier auto-admin takes effect after this one has read the tables, because
 *       the {@linkplain SystemPartition system group} serves each auto-admin in its own term only.
 *   <li>A task of this auto-admin ends when the outcome of its writes is known. The exception is a
 *       creation, whose groups count as live until its table is found or the term ends.
 * </ul>
 */
final class EndedGroups {
    /** How many live groups one page spans. A range takes about three bytes. */
    static final int PAGE_GROUPS = 1_024;

    private static final long START = Counters.FIRST.nextGroup();

    /** No unfinished task holds a group identifier below this one. */
    private long finishedBelow = START;

    /** The value of {@link #finishedBelow} before the leadership was last confirmed. */
    private long confirmedBelow = START;

    /** Groups of tables whose creation may yet take effect. */
    private final NavigableMap<GroupId, TableRecord> inDoubt = new TreeMap<>();

    private long next = START;

    /** Called between two tasks, with the lowest group identifier that is not allocated. */
    void taskFinished(long nextGroup) {
        finishedBelow = nextGroup;
    }

    /** Returns the action to run if a read that begins after this call confirms the leadership. */
    Runnable beginReadIndex() {
        long before = finishedBelow;
        return () -> confirmedBelow = Math.max(confirmedBelow, before);
    }

    /** Records that the write that creates the table was sent, and may still take effect. */
    void addInDoubt(TableRecord record) {
        record.replicas().forEach(replica -> inDoubt.put(replica.group(), record));
    }

    /** Returns the tables whose creation may yet take effect. */
    List<TableRecord> tablesInDoubt() {
        return inDoubt.values().stream().distinct().toList();
    }

    /**
     * Records that the table is stored. That resolves its creation, because a creation is sent only
     * once.
     */
    void created(TableId table) {
        inDoubt.values().removeIf(record -> record.id().equals(table));
    }

    /**
     * Returns the next page of the ended groups. Successive calls cycle through all of them.
     *
     * @param live the groups of all tables
     */
    GroupRanges nextPage(NavigableSet<GroupId> live) {
        List<GroupRanges.Range> ended = new ArrayList<>();
        long from = next;
        for (int passed = 0; passed < PAGE_GROUPS && from < confirmedBelow; passed++) {
            long until =
                    Math.min(firstFrom(from, live), firstFrom(from, inDoubt.navigableKeySet()));
            if (from < until) {
                ended.add(new GroupRanges.Range(from, until - 1));
            }
            from = until + 1;
        }
        next = from < confirmedBelow ? from : START;
        return new GroupRanges(ended);
    }

    private long firstFrom(long from, NavigableSet<GroupId> groups) {
        GroupId first = groups.ceiling(new GroupId(from));
        return first == null ? confirmedBelow : Math.min(confirmedBelow, first.value());
    }
}
