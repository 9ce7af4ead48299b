package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableId;
import dev.stator.protocol.items.Tenant;
import dev.stator.replication.GroupId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which global secondary indexes lag behind their tables, for all nodes of one process. An
 * index follows its table within about a millisecond, unless the process is cold or busy. A read of
 * the index waits for that, so that a client finds what it has just written.
 *
 * <p>The leaders of a table's partitions report each index's progress before they answer a write.
 * An index that has caught up takes no memory here, and costs its readers one map lookup. Any
 * thread may use this class.
 */
public final class IndexProgress {
    /** The longest wait of a read. It then returns an eventually consistent result. */
    public static final int WAIT_MILLIS_MAX = 3_000;

    /** A wait leaves this long before the deadline, since a Scan waits in each partition. */
    private static final int READ_MILLIS = 1_000;

    private final Map<TableId, LaggingIndex> indexes = new ConcurrentHashMap<>();

    /** An index with unapplied changes. The map's lock for its key guards it. */
    private static final class LaggingIndex {
        /**
         * The end position of the change records, for each partition of the table that has
         * unapplied ones.
         */
        private final Map<GroupId, Long> recorded = new HashMap<>();

        /** The waiting reads, oldest first. The requests in flight bound their number. */
        private final Deque<WaitingRead> waits = new ArrayDeque<>();

        /**
         * Adds a read, and drops those that have timed out. Most have the same timeout, so these
         * are at the front.
         */
        void add(WaitingRead wait) {
            while (!waits.isEmpty() && waits.getFirst().done().isDone()) {
                waits.removeFirst();
            }
            waits.addLast(wait);
        }

        void progressed(GroupId source, long recordedBytes, long appliedBytes) {
            boolean isCaughtUp = appliedBytes >= recordedBytes;
            if (isCaughtUp) {
                recorded.remove(source);
            } else {
                recorded.put(source, recordedBytes);
            }
            Iterator<WaitingRead> each = waits.iterator();
            while (each.hasNext()) {
                if (each.next()
                        .completeIfCaughtUp(source, isCaughtUp ? Long.MAX_VALUE : appliedBytes)) {
                    each.remove();
                }
            }
        }
    }

    /**
     * A read that waits until the index has applied each partition's change records up to a
     * position.
     */
    private record WaitingRead(Map<GroupId, Long> awaited, CompletableFuture<Void> done) {
        boolean completeIfCaughtUp(GroupId source, long appliedBytes) {
            Long wanted = awaited.get(source);
            if (wanted != null && appliedBytes >= wanted) {
                awaited.remove(source);
            }
            if (awaited.isEmpty()) {
                done.complete(null);
            }
            return done.isDone();
        }
    }

    /**
     * Records how far an index has applied the change records of one partition. Both positions are
     * zero if the partition is led elsewhere, or no longer feeds the index.
     */
    void progressed(TableId index, GroupId source, long recordedBytes, long appliedBytes) {
        if (appliedBytes >= recordedBytes && !indexes.containsKey(index)) {
            return;
        }
        indexes.compute(
                index,
                (_, known) -> {
                    LaggingIndex lagging = known == null ? new LaggingIndex() : known;
                    lagging.progressed(source, recordedBytes, appliedBytes);
                    return lagging.recorded.isEmpty() ? null : lagging;
                });
    }

    /** Returns whether every index has all that was written to its table. */
    public boolean isCaughtUp() {
        return indexes.isEmpty();
    }

    /**
     * Calls back, from any thread, when the index has all that was written before this call, or
     * after {@link #WAIT_MILLIS_MAX}.
     *
     * @return false, and {@code then} is never called, if the index has caught up, or the id is not
     *     that of an index
     */
    public boolean await(TableId index, Tenant reader, Runnable then) {
        if (!indexes.containsKey(index)) {
            return false;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        LaggingIndex lagging =
                indexes.computeIfPresent(
                        index,
                        (_, known) -> {
                            known.add(new WaitingRead(new HashMap<>(known.recorded), done));
                            return known;
                        });
        if (lagging == null) {
            return false;
        }
        int leftMillis = reader.hasDeadline() ? reader.timeLeftMillis() : Integer.MAX_VALUE;
        int millis = Math.clamp(leftMillis - READ_MILLIS, 0, WAIT_MILLIS_MAX);
        done.completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).thenRun(then);
        return true;
    }
}
