package dev.stator.server.roles.globaltables;

import java.util.OptionalLong;

/**
 * What one signed answer says about the clock of another region. The peer has read its clock at
 * some moment of the call, so only a time outside the call proves a difference.
 *
 * <p>The call is timed by the monotonic clock. So a change of the own wall clock shows at once,
 * also one during the call.
 *
 * @param remoteMillis the peer's wall clock
 * @param sentMillis by the monotonic clock here, like {@code receivedMillis}
 */
record RemoteClock(long remoteMillis, long sentMillis, long receivedMillis) {
    /** Twice the longest period of the replicator's polls. */
    static final long VALID_MILLIS = 60_000;

    /** Returns how far the peer's clock is ahead at least; empty if the answer is too old. */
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
