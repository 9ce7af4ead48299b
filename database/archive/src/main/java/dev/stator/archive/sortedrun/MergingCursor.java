package dev.stator.archive.sortedrun;

import dev.stator.model.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reads several sorted runs as one, and returns a version only once if several of them have it. A
 * call that has failed can be retried.
 */
public final class MergingCursor {
    private static final int READ_AHEAD_BYTES_MAX = 2 << 20;

    private final PriorityQueue<SortedRunCursor> waiting =
            new PriorityQueue<>(MergingCursor::compare);

    /** The cursors whose version is used up. */
    private final Deque<SortedRunCursor> spent = new ArrayDeque<>();

    private Bytes lastKey = Bytes.EMPTY;
    private long lastRank;

    /**
     * Reads a range of keys.
     *
     * @param end the first key that is not read
     * @param readAheadBytes the total for all sorted runs; each also holds one opened block
     */
    public MergingCursor(
            Epoch epoch, List<SortedRun> sortedRuns, Bytes from, Bytes end, long readAheadBytes) {
        int each =
                (int)
                        Math.min(
                                READ_AHEAD_BYTES_MAX,
                                readAheadBytes / Math.max(1, sortedRuns.size()));
        sortedRuns.forEach(
                sortedRun -> spent.add(new SortedRunCursor(epoch, sortedRun, from, end, each)));
    }

    private static int compare(SortedRunCursor a, SortedRunCursor b) {
        int byKey = a.key().compareTo(b.key());
        return byKey != 0 ? byKey : Long.compare(b.rank(), a.rank());
    }

    /** Returns a cursor that stands at the next version until the next call, or null at the end. */
    public @Nullable SortedRunCursor next() throws IOException {
        while (true) {
            SortedRunCursor cursor = lowest();
            if (cursor == null) {
                return null;
            }
            spent.add(cursor);
            if (cursor.rank() != lastRank || !cursor.key().equals(lastKey)) {
                lastKey = cursor.key();
                lastRank = cursor.rank();
                return cursor;
            }
        }
    }

    private @Nullable SortedRunCursor lowest() throws IOException {
        while (!spent.isEmpty()) {
            SortedRunCursor cursor = spent.getFirst();
            boolean hasVersion = cursor.advance();
            spent.removeFirst();
            if (hasVersion) {
                // A large sorted run often has several versions in a row, which then bypass the
                // queue.
                if (spent.isEmpty()
                        && (waiting.isEmpty() || compare(cursor, waiting.element()) <= 0)) {
                    return cursor;
                }
                waiting.add(cursor);
            }
        }
        return waiting.poll();
    }
}
