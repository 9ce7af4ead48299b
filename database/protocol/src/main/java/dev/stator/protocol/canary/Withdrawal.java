package dev.stator.protocol.canary;

/**
 * A node hands its leaderships over and says that it is not ready.
 *
 * @param untilNanos when it ends, unless further objections come
 * @param reason names the zones that object, and what their canaries saw
 */
public record Withdrawal(long untilNanos, String reason) {
    public boolean holdsAt(long nowNanos) {
        return nowNanos - untilNanos < 0;
    }
}
