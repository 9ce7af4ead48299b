package dev.stator.server.roles.globaltables;

import java.util.OptionalLong;

/**
 * A reading of a remote region's clock, from one signed answer. The region read its clock at some
 * time during the call, so only a time outside the call proves an offset.
 *
 * <p>The call is timed by the monotonic clock. So a change of the local wall clock shows at once,
 * even one during the call.
 *
 * @param remoteMillis the remote region's wall clock
 * @param sentMillis by the local monotonic clock, like {@code receivedMillis}
 */
record RemoteClock(long remoteMillis, long sentMillis, long receivedMillis) {
    /** Twice the longest period of the replicator's polls. */
    static final long VALID_MILLIS = 60_000;

    /** Returns how far the remote clock is ahead at least; empty if the answer is too old. */
    OptionalLong offsetMillis(long wallMillis, long monotonicMillis) {
        if (monotonicMillis - receivedMillis > VALID_MILLIS) {
            return OptionalLong.empty();
        }
        long toWall = wallMillis - monotonicMillis;
        return OptionalLong.of(
                remoteMillis
                        - Math.clamp(remoteMillis, sentMillis + toWall, receivedMillis + toWall));
    }
}
