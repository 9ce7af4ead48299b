package dev.stator.server.faults;

import dev.stator.model.table.TableId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;

/**
 * What the latest writes of a region have replaced, for stale reads. At a bound it forgets the
 * oldest, which can then no longer be read. Any thread may use it.
 */
final class OldVersions {
    /** A read goes back by at most so many writes of its table. */
    private static final int UNDONE_MAX = 1_000;

    /** Versions stay until there is no room, since an order may reach far back. */
    private static final long BYTES_MAX = 8 << 20;

    /** A table has at most this part of the room, so that it does not push out the others. */
    private static final int SHARES = 4;

    /** Equal only to itself. */
    private static final class Entry {
        private final TableId table;
        private final OldVersion version;
        private final long atNanos;

        Entry(TableId table, OldVersion version, long atNanos) {
            this.table = table;
            this.version = version;
            this.atNanos = atNanos;
        }
    }

    private static final class OfTable {
        private final Deque<Entry> entries = new ArrayDeque<>();
        private long bytes;
    }

    private final long bytesMax;
    private final SequencedSet<Entry> all = new LinkedHashSet<>();
    private final Map<TableId, OfTable> byTable = new HashMap<>();
    private long bytes;

    OldVersions(long bytesMax) {
        this.bytesMax = Math.min(bytesMax, BYTES_MAX);
    }

    synchronized void add(TableId table, OldVersion version, long nowNanos) {
        Entry entry = new Entry(table, version, nowNanos);
        OfTable own = byTable.computeIfAbsent(table, _ -> new OfTable());
        all.add(entry);
        own.entries.add(entry);
        own.bytes += version.memoryBytes();
        bytes += version.memoryBytes();
        while (own.entries.size() > UNDONE_MAX
                || (own.bytes > bytesMax / SHARES && own.entries.size() > 1)) {
            forgetOldest(table);
        }
        while (bytes > bytesMax) {
            forgetOldest(all.getFirst().table);
        }
    }

    private void forgetOldest(TableId table) {
        OfTable own = Objects.requireNonNull(byTable.get(table));
        Entry oldest = own.entries.remove();
        all.remove(oldest);
        own.bytes -= oldest.version.memoryBytes();
        bytes -= oldest.version.memoryBytes();
        if (own.entries.isEmpty()) {
            byTable.remove(table);
        }
    }

    synchronized void forget(TableId table) {
        while (byTable.containsKey(table)) {
            forgetOldest(table);
        }
    }

    /** Returns what the writes of a table since a time have replaced, the last write first. */
    synchronized List<OldVersion> since(TableId table, long nanos) {
        OfTable own = byTable.get(table);
        return own == null
                ? List.of()
                : own.entries.reversed().stream()
                        .takeWhile(entry -> entry.atNanos - nanos >= 0)
                        .map(entry -> entry.version)
                        .toList();
    }
}
