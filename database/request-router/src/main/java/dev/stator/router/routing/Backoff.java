package dev.stator.router.routing;

/**
 * Exponential back-off with seeded jitter. Waits grow by a factor of only 1.5, so that a caller
 * finds a new leader soon after its election.
 */
final class Backoff {
    static final long FIRST_NANOS = 10_000_000;
    static final long LONGEST_NANOS = 250_000_000;
    private static final int GROWTHS_MAX = 8;

    private final long seed;
    private long drawn;

    Backoff(long seed) {
        this.seed = seed;
    }

    /** Returns a random wait between half and all of the current back-off. */
    long nanos(int earlierWaits) {
        long full = FIRST_NANOS;
        for (int i = Math.min(earlierWaits, GROWTHS_MAX); i > 0; i--) {
            full += full / 2;
        }
        full = Math.min(full, LONGEST_NANOS);
        return full / 2 + Long.remainderUnsigned(mix(seed + ++drawn), full / 2);
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long mixed = value * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
