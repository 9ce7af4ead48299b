package dev.stator.archive.sortedrun;

/**
 * Orders the versions of one key. A rank is twice the LSN, plus one for an item of a full copy,
 * since a full copy at an LSN includes that entry. A span's <i>floor</i> is the rank of the full
 * copy that it builds on, or zero for a log that is archived from its first entry.
 */
public final class Rank {
    private Rank() {}

    public static long ofEntry(long lsn) {
        return 2 * lsn;
    }

    public static long ofFullCopy(long lsn) {
        return 2 * lsn + 1;
    }

    public static long lsn(long rank) {
        return rank >>> 1;
    }

    public static boolean isOfFullCopy(long rank) {
        return (rank & 1) == 1;
    }

    /**
     * Returns whether a version counts above a floor: it is an item of that full copy, or an entry
     * above it. Items of other full copies never count, so an unfinished or a wrong full copy does
     * no harm.
     */
    public static boolean counts(long rank, long floor) {
        return isOfFullCopy(rank) ? rank == floor : rank > floor;
    }
}
