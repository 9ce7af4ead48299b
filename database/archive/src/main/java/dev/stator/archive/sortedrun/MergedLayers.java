package dev.stator.archive.sortedrun;

import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reads several layers as one, and leaves out versions that more than one of them has. A call that
 * has failed can be repeated.
 */
public final class MergedLayers {
    private static final int READ_AHEAD_BYTES_MAX = 2 << 20;

    /** Above every key: no table has the highest id. */
    private static final Bytes END = LayerKey.of(new TableId(-1), PlacementKey.FIRST);

    private final PriorityQueue<LayerCursor> waiting = new PriorityQueue<>(MergedLayers::compare);

    /** The cursors whose version is used up. */
    private final Deque<LayerCursor> spent = new ArrayDeque<>();

    private Bytes lastKey = Bytes.EMPTY;
    private long lastRank;

    /**
     * @param end the first key that is not read
     * @param readAheadBytes for all layers together; each holds one opened block besides
     */
    public MergedLayers(
            Epoch epoch, List<Layer> layers, Bytes from, Bytes end, long readAheadBytes) {
        int each =
                (int) Math.min(READ_AHEAD_BYTES_MAX, readAheadBytes / Math.max(1, layers.size()));
        layers.forEach(layer -> spent.add(new LayerCursor(epoch, layer, from, end, each)));
    }

    /** Reads all keys. */
    public MergedLayers(Epoch epoch, List<Layer> layers, long readAheadBytes) {
        this(epoch, layers, Bytes.EMPTY, END, readAheadBytes);
    }

    private static int compare(LayerCursor a, LayerCursor b) {
        int byKey = a.key().compareTo(b.key());
        return byKey != 0 ? byKey : Long.compare(b.rank(), a.rank());
    }

    /** Returns a cursor that stands at the next version until the next call, or null at the end. */
    public @Nullable LayerCursor next() throws IOException {
        while (true) {
            LayerCursor cursor = lowest();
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

    private @Nullable LayerCursor lowest() throws IOException {
        while (!spent.isEmpty()) {
            LayerCursor cursor = spent.getFirst();
            boolean hasVersion = cursor.advance();
            spent.removeFirst();
            if (hasVersion) {
                // A large layer often has several versions in a row, which then pass the queue by.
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
