package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableId;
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
 * Which global secondary indexes lack something that was written to their tables, for all nodes of
 * one process. Indexes follow their tables within a millisecond or so; a read of one waits for
 * that, so that a client finds what it has just written.
 *
 * <p>The leaders of a table's partitions tell it how far each index has got, before they answer
 * their writers. An index that lacks nothing takes no memory, and its readers one look into a map.
 * Used by any thread.
 */
public final class IndexProgress {
    /** A read waits this long at most, and then returns what there is, as eventually consistent. */
    static final long WAIT_MILLIS_MAX = 20;

    private final Map<TableId, LaggingIndex> indexes = new ConcurrentHashMap<>();

    /** An index that lacks something. Guarded by the map's lock of its key. */
    private static final class LaggingIndex {
        /** Up to where change records go, by the partition of the table that has them. */
        private final Map<GroupId, Long> recorded = new HashMap<>();

        /** In the order in which they began; no more than there are requests in flight. */
        private final Deque<WaitingRead> waits = new ArrayDeque<>();

        /** All wait equally long, so those that have waited in vain stand in front. */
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

    /** A read that waits until the index has taken so much of each partition of its table. */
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
     * An index has taken so much of the change records of one partition of its table; all of zero
     * where that partition is led elsewhere, or has nothing to do with the index any more.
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
     * @return false, and {@code then} is never called, where it has all already, or is no index
     */
    public boolean await(TableId index, Runnable then) {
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
        done.completeOnTimeout(null, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS).thenRun(then);
        return true;
    }
}
