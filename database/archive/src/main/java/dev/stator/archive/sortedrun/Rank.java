package dev.stator.archive.sortedrun;

/**
 * Orders the versions of one key. A rank is twice the LSN, plus one for an item of a base, since a
 * base at an LSN includes that entry. A <i>floor</i> is the rank of a base, or zero for a log that
 * is archived from its first entry.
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
     * Returns whether a version counts above a floor: it is an item of that base, or an entry above
     * it. Items of other bases never count, so an unfinished or a wrong base does no harm.
     */
    public static boolean counts(long rank, long floor) {
        return isOfFullCopy(rank) ? rank == floor : rank > floor;
    }
}
