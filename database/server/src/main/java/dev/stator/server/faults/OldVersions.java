package dev.stator.server.faults;

import dev.stator.model.table.TableId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the latest writes of a region have replaced, for stale reads. At its bound it forgets the
 * oldest, which can then no longer be read. Any thread may use it.
 */
final class OldVersions {
    /** A read goes back by at most so many writes of its table. */
    private static final int UNDONE_MAX = 1_000;

    /** Versions stay until there is no room, since an order may reach far back. */
    private static final long BYTES_MAX = 8 << 20;

    private record Entry(TableId table, OldVersion version, long atNanos) {}

    private final long bytesMax;
    private final Deque<Entry> all = new ArrayDeque<>();
    private final Map<TableId, Deque<Entry>> byTable = new HashMap<>();
    private long bytes;

    OldVersions(long bytesMax) {
        this.bytesMax = Math.min(bytesMax, BYTES_MAX);
    }

    synchronized void add(TableId table, OldVersion version, long nowNanos) {
        Entry entry = new Entry(table, version, nowNanos);
        all.add(entry);
        byTable.computeIfAbsent(table, _ -> new ArrayDeque<>()).add(entry);
        bytes += version.memoryBytes();
        while (bytes > bytesMax) {
            Entry oldest = all.remove();
            bytes -= oldest.version.memoryBytes();
            Deque<Entry> ofTable = Objects.requireNonNull(byTable.get(oldest.table));
            ofTable.remove();
            if (ofTable.isEmpty()) {
                byTable.remove(oldest.table);
            }
        }
    }

    synchronized void forget(TableId table) {
        Deque<Entry> ofTable = byTable.remove(table);
        if (ofTable != null) {
            all.removeIf(entry -> entry.table.equals(table));
            bytes -= ofTable.stream().mapToLong(entry -> entry.version.memoryBytes()).sum();
        }
    }

    /** Returns what the writes of a table since a time have replaced, the last write first. */
    synchronized List<OldVersion> since(TableId table, long nanos) {
        Deque<Entry> ofTable = byTable.get(table);
        return ofTable == null
                ? List.of()
                : ofTable.reversed().stream()
                        .takeWhile(entry -> entry.atNanos - nanos >= 0)
                        .limit(UNDONE_MAX)
                        .map(Entry::version)
                        .toList();
    }
}
