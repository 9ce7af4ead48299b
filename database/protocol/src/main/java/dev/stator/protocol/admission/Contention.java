package dev.stator.protocol.admission;

import java.util.concurrent.TimeUnit;

/**
 * Detects whether several accounts have used a resource recently. While one account is alone,
 * nothing needs to be measured or held back.
 */
public final class Contention {
    static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private boolean isUsed;
    private long lastAccount;
    private boolean isShared;
    private long changedAtNanos;

    public void onUse(long account, long nowNanos) {
        if (isUsed && account != lastAccount) {
            isShared = true;
            changedAtNanos = nowNanos;
        } else if (isShared && nowNanos - changedAtNanos >= RECENT_NANOS) {
            isShared = false;
        }
        isUsed = true;
        lastAccount = account;
    }

    public boolean isShared() {
        return isShared;
    }
}
