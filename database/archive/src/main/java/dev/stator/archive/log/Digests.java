package dev.stator.archive.log;

import dev.stator.model.Bytes;
import dev.stator.model.key.XxHash64;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digests by which copies of entries are compared. A digest's upper 32 bits are a
 * hash, and its lower 32 the oldest version's timestamp in seconds. Log objects hold digests, so
 * the functions must not change.
 */
public final class Digests {
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long SECONDS_MAX = 0xFFFF_FFFFL;
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private static final long INTERVAL_SECONDS = 32;

    private Digests() {}

    /** Returns the record that stands for one entry or split. */
    public static EntriesDigest recordOf(ArchiveRecord entry) {
        return new EntriesDigest(entry.group(), entry.table(), entry.lsn(), 1, of(entry));
    }

    /** Returns the digest of some entries and the one after them. */
    private static long join(long before, long next) {
        return ((before & ~SECONDS_MAX) * MIX + (next & ~SECONDS_MAX))
                | Math.min(before & SECONDS_MAX, next & SECONDS_MAX);
    }

    /**
     * Returns the record that stands for the entries of two, of which the second follows the first.
     */
    public static EntriesDigest join(EntriesDigest before, EntriesDigest next) {
        long shifted = before.digest() & ~SECONDS_MAX;
        long factor = MIX;
        for (int left = next.entries() - 1; left > 0; left >>= 1, factor *= factor) {
            shifted *= (left & 1) == 0 ? 1 : factor;
        }
        long digest = join(shifted | (before.digest() & SECONDS_MAX), next.digest());
        return new EntriesDigest(
                before.group(),
                before.table(),
                next.lsn(),
                before.entries() + next.entries(),
                digest);
    }

    /**
     * Returns whether an entry belongs into one digest with those before it. A digest ends where
     * the timestamps enter another interval of 32 s. So the digests of all replicas have ends in
     * common, at which they can be compared.
     */
    public static boolean continues(EntriesDigest before, EntriesDigest next) {
        long earlier = before.digest() & SECONDS_MAX;
        long later = next.digest() & SECONDS_MAX;
        return before.lsn() + 1 == next.firstLsn()
                && (earlier == SECONDS_MAX
                        || later == SECONDS_MAX
                        || earlier / INTERVAL_SECONDS == later / INTERVAL_SECONDS);
    }

    /** Returns a time that is not above any timestamp of the entries. */
    public static long oldestMicros(long digest) {
        return (digest & SECONDS_MAX) * MICROS_PER_SECOND;
    }

    public static long of(ArchiveRecord record) {
        long hash = 0;
        long seconds = SECONDS_MAX;
        if (record instanceof ArchiveRecord.Entry entry) {
            for (ItemVersion version : entry.versions()) {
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
