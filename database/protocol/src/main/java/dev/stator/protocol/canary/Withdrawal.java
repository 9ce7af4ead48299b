package dev.stator.protocol.canary;

/**
 * A period in which a node transfers its leaderships and reports that it is not ready.
 *
 * @param untilNanos when it ends, unless further votes arrive
 * @param reason names the zones that voted for it, and what their canaries saw
 */
public record Withdrawal(long untilNanos, String reason) {
    public boolean holdsAt(long nowNanos) {
        return nowNanos - untilNanos < 0;
    }
}
