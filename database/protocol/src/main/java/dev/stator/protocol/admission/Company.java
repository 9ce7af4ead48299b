package dev.stator.protocol.admission;

import java.util.concurrent.TimeUnit;

/**
 * Tells whether several accounts have used a resource lately. While one account is alone, nothing
 * needs to be measured or held back.
 */
public final class Company {
    static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private boolean isUsed;
    private long lastAccount;
    private boolean isShared;
    private long changedAtNanos;

    /** An account uses the resource now. */
    public void see(long account, long nowNanos) {
        if (isUsed && account != lastAccount) {
            isShared = true;
            changedAtNanos = nowNanos;
        } else if (isShared && nowNanos - changedAtNanos >= LATELY_NANOS) {
            isShared = false;
        }
        isUsed = true;
        lastAccount = account;
    }

    public boolean isShared() {
        return isShared;
    }
}
