package dev.stator.server.recover;

import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreValue;
import dev.stator.storageengine.store.IntactRows;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Reads the items of a key span in key order, from copies that may each be damaged in different
 * places.
 *
 * <p>Each range of keys comes from the first of these sources in which it is readable:
 *
 * <ol>
 *   <li>the store copies, newest first, each with an overlay of the log entries above it;
 *   <li>the logs alone, if they reach back to the first entry;
 *   <li>any remaining rows, in which case the range is reported as missing.
 * </ol>
 *
 * <p>The state is a cursor and a stack of nested ranges. Damage in one source pushes the damaged
 * range with the next source, and the range is popped when the cursor reaches its end. So the pages
 * are contiguous, and no key is returned twice.
 */
final class KeySpanReader {
    /**
     * The number of overlays in memory: one for a copy, and one for the copy that replaces its
     * damaged ranges.
     */
    private static final int OVERLAYS_MAX = 2;

    private static final long OVERLAY_BYTES_MAX =
            Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 8);

    private final KeySpan keySpan;
    private final KeyCoverage coverage;
    private final long overlayBytes;

    /** The overlays by source, the most recently used one last. */
    private final SequencedMap<Integer, LogOverlay> overlays = new LinkedHashMap<>();

    /** The ranges being read, the innermost first. All begin at the cursor. */
    private final Deque<SourceRange> open = new ArrayDeque<>();

    private byte[] cursor;

    /**
     * A range that is read from one source.
     *
     * @param source the index of a copy, or the number of copies if none is left
     */
    private record SourceRange(int source, byte[] end) {}

    KeySpanReader(KeySpan keySpan, KeyCoverage coverage) {
        this(keySpan, coverage, OVERLAY_BYTES_MAX);
    }

    KeySpanReader(KeySpan keySpan, KeyCoverage coverage, long overlayBytes) {
        this.keySpan = keySpan;
        this.coverage = coverage;
        this.overlayBytes = overlayBytes;
        this.cursor = keySpan.storeKeys().from();
        open.push(new SourceRange(0, keySpan.storeKeys().to()));
    }

    /** Skips the keys below this one. Call it before the first read. */
    void skipTo(byte[] key) {
        cursor = key;
    }

    /**
     * Returns one item, and abandons the sequential read. Calls are fastest in ascending key order.
     */
    Optional<StoreValue> get(byte[] key) throws IOException {
        cursor = key;
        open.clear();
        open.push(new SourceRange(0, StoreRange.after(key)));
        Optional<StoreValue> found = Optional.empty();
        for (var page = next(); page.isPresent(); page = next()) {
            if (!page.get().rows().isEmpty()) {
                found = Optional.ofNullable(page.get().rows().get(key));
            }
        }
        return found;
    }

    /** Returns the next items, perhaps none, or empty at the end. */
    Optional<RowPage> next() throws IOException {
        while (!open.isEmpty() && Arrays.equals(cursor, open.element().end())) {
            open.pop();
        }
        if (open.isEmpty()) {
            return Optional.empty();
        }
        SourceRange range = open.element();
        boolean isCopy = range.source() < keySpan.copies().size();
        boolean isInLogs = !isCopy && keySpan.hasEntriesAbove(Optional.empty());
        LogOverlay overlay = overlayOf(isCopy || isInLogs ? range.source() : 0);
        StoreRange keys =
                new StoreRange(cursor, range.end()).below(overlay.keys().to()).orElseThrow();
        IntactRows chunk;
        if (isCopy) {
            chunk = read(keySpan.copies().get(range.source()).store(), keys, false);
            chunk.lostTo().ifPresent(end -> open.push(new SourceRange(range.source() + 1, end)));
            cursor = chunk.end();
        } else {
            chunk = isInLogs ? nothingIn(keys) : salvage(keys);
            cursor = chunk.next();
        }
        RowPage page = new RowPage(new StoreRange(keys.from(), cursor));
        chunk.rows().forEach(page::apply);
        overlay.changesOf(page.keys()).forEach(page::apply);
        if (!page.keys().isEmpty()) {
            recordCoverage(page.keys(), range.source(), isCopy || isInLogs);
        }
        return Optional.of(page);
    }

    private void recordCoverage(StoreRange keys, int source, boolean isFound) {
        if (!isFound) {
            coverage.missing().add(keySpan, keys);
        } else if (!keySpan.hasEntriesAbove(copy(source)) || !keySpan.hasEndOfLog()) {
            coverage.stale().add(keySpan, keys);
        } else if (source > 0) {
            coverage.repaired().add(keySpan, keys);
        }
    }

    private Optional<KnownGroup.StoreCopy> copy(int source) {
        return keySpan.copies().stream().skip(source).findFirst();
    }

    private LogOverlay overlayOf(int source) throws IOException {
        LogOverlay overlay = overlays.remove(source);
        if (overlay == null || !overlay.keys().contains(cursor)) {
            if (overlays.size() == OVERLAYS_MAX) {
                overlays.pollFirstEntry();
            }
            LogOverlay fresh =
                    new LogOverlay(new StoreRange(cursor, keySpan.storeKeys().to()), overlayBytes);
            keySpan.replayAbove(copy(source), batch -> batch.writes().forEach(fresh::add));
            overlay = fresh;
        }
        overlays.put(source, overlay);
        return overlay;
    }

    /**
     * Reads the rows that the newest copy still has in its unreadable ranges. Without a copy, a
     * store may still have the rows of an abandoned replica, or of a partial snapshot.
     */
    private IntactRows salvage(StoreRange keys) {
        if (!keySpan.copies().isEmpty()) {
            return read(keySpan.copies().getFirst().store(), keys, true);
        }
        StoreRange unread = keys;
        for (StoppedNode.Store store : keySpan.stores()) {
            IntactRows chunk = read(store, unread, true);
            if (!chunk.rows().isEmpty()) {
                return chunk;
            }
            unread = new StoreRange(keys.from(), chunk.next());
        }
        return nothingIn(unread);
    }

    private static IntactRows nothingIn(StoreRange keys) {
        return new IntactRows(List.of(), keys.to(), Optional.empty());
    }

    /**
     * Reads rows from a store. After an I/O error, the store counts as damaged for the rest of the
     * range.
     */
    private IntactRows read(StoppedNode.Store store, StoreRange keys, boolean includesUnreadable) {
        try {
            return includesUnreadable ? store.rows().readStored(keys) : store.rows().read(keys);
        } catch (IOException e) {
            coverage.failed(store.path(), e);
            return new IntactRows(List.of(), keys.from(), Optional.of(keys.to()));
        }
    }
}
