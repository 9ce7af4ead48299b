package dev.stator.router.routing;

/**
 * Generates a router's call ids. Each incarnation starts at a different number, so that a late
 * answer to an earlier incarnation matches no current call.
 */
final class CallIds {
    private static final int UNUSED_BITS = 24;

    private long last;

    /**
     * @param seed differs between incarnations
     */
    CallIds(long seed) {
        this.last = seed >>> UNUSED_BITS;
    }

    long next() {
        return ++last;
    }
}
