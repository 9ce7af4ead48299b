package dev.stator.archive.compaction;

import dev.stator.archive.log.Digests;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.replication.GroupId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a digest of each recently compacted entry, for comparison with the other replicas'
 * copies. The oldest digests are evicted, so a very late copy is not compared.
 */
final class EntryDigests {
    private static final int ENTRIES_PER_CHUNK_MAX = 1024;
    private static final int CHUNK_OVERHEAD_BYTES = 160;

    /** Replaces the digest of an entry whose copies differ, so a third copy ends no second span. */
    private static final long DISPUTED = 0;

    /**
     * The keys and times that cannot be trusted because two copies differ.
     *
     * @param range contains the keys of both copies
     * @param fromMicros is not above the timestamps of either copy
     */
    record Difference(KeyRange range, long fromMicros) {}

    /** The digests of consecutive entries. */
    private static final class DigestChunk {
        private final GroupId group;
        private final long firstLsn;
        private final KeyRange range;
        private long[] entries = new long[4];
        private int count;

        DigestChunk(GroupId group, long firstLsn, KeyRange range) {
            this.group = group;
            this.firstLsn = firstLsn;
            this.range = range;
        }

        long at(long lsn) {
            return entries[(int) (lsn - firstLsn)];
        }

        long sizeBytes() {
            return CHUNK_OVERHEAD_BYTES + (long) entries.length * Long.BYTES;
        }
    }

    private final long bytesMax;
    private final Map<GroupId, NavigableMap<Long, DigestChunk>> byGroup = new HashMap<>();

    /** The chunks by the age of their newest entries, whose copies are still to come. */
    private final SequencedSet<DigestChunk> byAge = new LinkedHashSet<>();

    private long sizeBytes;

    EntryDigests(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Remembers an entry's digest.
     *
     * @param range contains the entry's keys
     */
    void remember(ArchiveRecord entry, KeyRange range) {
        DigestChunk chunk = chunkBefore(entry.group(), entry.lsn());
        if (chunk == null
                || chunk.firstLsn + chunk.count != entry.lsn()
                || chunk.count == ENTRIES_PER_CHUNK_MAX
                || !chunk.range.equals(range)) {
            chunk = new DigestChunk(entry.group(), entry.lsn(), range);
            byGroup.computeIfAbsent(entry.group(), _ -> new TreeMap<>()).put(entry.lsn(), chunk);
            sizeBytes += chunk.sizeBytes();
        }
        if (chunk.count == chunk.entries.length) {
            sizeBytes += (long) chunk.count * Long.BYTES;
            chunk.entries = Arrays.copyOf(chunk.entries, 2 * chunk.count);
        }
        chunk.entries[chunk.count++] = Digests.of(entry);
        byAge.addLast(chunk);
        while (sizeBytes > bytesMax && byAge.size() > 1) {
            DigestChunk oldest = byAge.removeFirst();
            sizeBytes -= oldest.sizeBytes();
            byGroup.computeIfPresent(
                    oldest.group,
                    (_, chunks) -> {
                        chunks.remove(oldest.firstLsn, oldest);
                        return chunks.isEmpty() ? null : chunks;
                    });
        }
    }

    /** Returns null if the copies equal the first ones, or one of those is forgotten. */
    @Nullable Difference compare(EntriesDigest copies) {
        long firstLsn = copies.lsn() - copies.entries() + 1;
        long expected = Digests.NONE;
        KeyRange range = null;
        for (long lsn = firstLsn; lsn <= copies.lsn(); lsn++) {
            DigestChunk chunk = chunkBefore(copies.group(), lsn);
            if (chunk == null || lsn >= chunk.firstLsn + chunk.count || chunk.at(lsn) == DISPUTED) {
                return null;
            }
            expected = Digests.join(expected, chunk.at(lsn));
            range = range == null ? chunk.range : range;
        }
        if (range == null || expected == copies.digest()) {
            return null;
        }
        for (long lsn = firstLsn; lsn <= copies.lsn(); lsn++) {
            DigestChunk chunk = Objects.requireNonNull(chunkBefore(copies.group(), lsn));
            chunk.entries[(int) (lsn - chunk.firstLsn)] = DISPUTED;
        }
        return new Difference(range, Digests.oldestMicros(Digests.join(expected, copies.digest())));
    }

    private @Nullable DigestChunk chunkBefore(GroupId group, long lsn) {
        NavigableMap<Long, DigestChunk> chunks = byGroup.get(group);
        Map.Entry<Long, DigestChunk> floor = chunks == null ? null : chunks.floorEntry(lsn);
        return floor == null ? null : floor.getValue();
    }
}
