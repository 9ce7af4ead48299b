package dev.stator.server.security.sts;

import dev.stator.protocol.admission.TokenBucket;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the rate at which a server verifies web tokens for callers without a key. Any thread may
 * call it.
 */
final class UnsignedCallLimiter {
    private static final int CALLS_PER_SECOND = 200;
    private static final int CALLS_PER_SECOND_OF_ADDRESS = 50;
    private static final int BURST_SECONDS = 4;

    /** Addresses share this many buckets, by their hashes. */
    private static final int BUCKETS = 1024;

    private final TokenBucket total;
    private final Map<Integer, TokenBucket> byAddress = new HashMap<>();

    UnsignedCallLimiter(long nowNanos) {
        total = bucket(CALLS_PER_SECOND, nowNanos);
    }

    private static TokenBucket bucket(int callsPerSecond, long nowNanos) {
        return new TokenBucket(callsPerSecond, callsPerSecond * BURST_SECONDS, nowNanos);
    }

    synchronized boolean admits(String address, long nowNanos) {
        TokenBucket own =
                byAddress.computeIfAbsent(
                        Math.floorMod(address.hashCode(), BUCKETS),
                        _ -> bucket(CALLS_PER_SECOND_OF_ADDRESS, nowNanos));
        if (!own.admits(nowNanos) || !total.admits(nowNanos)) {
            return false;
        }
        own.debit(1, nowNanos);
        total.debit(1, nowNanos);
        return true;
    }
}
