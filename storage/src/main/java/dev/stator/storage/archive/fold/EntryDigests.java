package dev.stator.storage.archive.fold;

import dev.stator.core.format.ArchiveRecord;
import dev.stator.core.format.ArchiveRecord.Version;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.XxHash64;
import dev.stator.replication.GroupId;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a digest of each recently folded entry, to compare the copies of the other replicas
 * with. The oldest digests give way, so a copy that comes very late is not compared.
 */
final class EntryDigests {
    private static final int ENTRIES_PER_CHUNK_MAX = 1024;
    private static final int CHUNK_OVERHEAD_BYTES = 160;
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long SECONDS_MAX = 0xFFFF_FFFFL;
    private static final long MIX = 0x9E3779B97F4A7C15L;

    /** Replaces the digest of an entry whose copies differ, so a third copy ends no second span. */
    private static final long DISPUTED = 0;

    /**
     * What is in doubt because two copies differ.
     *
     * @param range has the keys of both
     * @param fromMicros is not above the timestamps of either
     */
    record Difference(KeyRange range, long fromMicros) {}

    /** Consecutive entries. Each has 32 bits of digest above the second of its oldest version. */
    private static final class Chunk {
        private final GroupId group;
        private final long firstLsn;
        private final KeyRange range;
        private long[] entries = new long[4];
        private int count;

        Chunk(GroupId group, long firstLsn, KeyRange range) {
            this.group = group;
            this.firstLsn = firstLsn;
            this.range = range;
        }

        long sizeBytes() {
            return CHUNK_OVERHEAD_BYTES + (long) entries.length * Long.BYTES;
        }
    }

    private final long bytesMax;
    private final Map<GroupId, NavigableMap<Long, Chunk>> byGroup = new HashMap<>();
    private final Deque<Chunk> byAge = new ArrayDeque<>();
    private long sizeBytes;

    EntryDigests(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * @param range has the entry's keys
     */
    void remember(ArchiveRecord entry, KeyRange range) {
        Chunk chunk = chunkBefore(entry);
        if (chunk == null
                || chunk.firstLsn + chunk.count != entry.lsn()
                || chunk.count == ENTRIES_PER_CHUNK_MAX
                || !chunk.range.equals(range)) {
            chunk = new Chunk(entry.group(), entry.lsn(), range);
            byGroup.computeIfAbsent(entry.group(), _ -> new TreeMap<>()).put(entry.lsn(), chunk);
            byAge.add(chunk);
            sizeBytes += chunk.sizeBytes();
        }
        if (chunk.count == chunk.entries.length) {
            sizeBytes += (long) chunk.count * Long.BYTES;
            chunk.entries = Arrays.copyOf(chunk.entries, 2 * chunk.count);
        }
        chunk.entries[chunk.count++] = digest(entry);
        while (sizeBytes > bytesMax) {
            Chunk oldest = byAge.removeFirst();
            sizeBytes -= oldest.sizeBytes();
            byGroup.computeIfPresent(
                    oldest.group,
                    (_, chunks) -> {
                        chunks.remove(oldest.firstLsn, oldest);
                        return chunks.isEmpty() ? null : chunks;
                    });
        }
    }

    /** Returns null if the copy equals the first one, or that is forgotten. */
    @Nullable Difference compare(ArchiveRecord copy) {
        Chunk chunk = chunkBefore(copy);
        if (chunk == null || copy.lsn() >= chunk.firstLsn + chunk.count) {
            return null;
        }
        int index = (int) (copy.lsn() - chunk.firstLsn);
        long first = chunk.entries[index];
        long second = digest(copy);
        if (first == second || first == DISPUTED) {
            return null;
        }
        chunk.entries[index] = DISPUTED;
        return new Difference(
                chunk.range,
                Math.min(first & SECONDS_MAX, second & SECONDS_MAX) * MICROS_PER_SECOND);
    }

    private @Nullable Chunk chunkBefore(ArchiveRecord entry) {
        NavigableMap<Long, Chunk> chunks = byGroup.get(entry.group());
        Map.Entry<Long, Chunk> floor = chunks == null ? null : chunks.floorEntry(entry.lsn());
        return floor == null ? null : floor.getValue();
    }

    private static long digest(ArchiveRecord record) {
        long hash = 0;
        long seconds = SECONDS_MAX;
        if (record instanceof ArchiveRecord.Entry entry) {
            for (Version version : entry.versions()) {
                hash =
                        mix(
                                mix(hash, version.key().bytes()) + version.timestampMicros(),
                                version.item());
                seconds = Math.clamp(version.timestampMicros() / MICROS_PER_SECOND, 0, seconds);
            }
        } else if (record instanceof ArchiveRecord.Split split) {
            hash = mix(split.child().value(), split.childRange().from().bytes());
        }
        return (hash & ~SECONDS_MAX) | seconds;
    }

    private static long mix(long hash, @Nullable Bytes bytes) {
        long more = bytes == null ? 1 : XxHash64.hash(bytes.unsafeArray(), 0, bytes.size());
        return (Long.rotateLeft(hash, 23) ^ more) * MIX;
    }
}
