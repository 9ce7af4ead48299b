package dev.stator.core.routing;

import dev.stator.core.admission.Shares;
import dev.stator.core.admission.TrackedAccounts;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests a router refuses for the load. Each account has limits of its own ({@link
 * AccountLoad}), and all accounts share the router's bound on requests in flight by {@link Shares}.
 */
final class Admission {
    /**
     * An account with less than this part of the average number in flight is not held to its
     * limits. If its requests are slow, others are the cause.
     */
    private static final int SMALL_PART = 4;

    /** For how long the nodes count as crowded after a request that found its limit set. */
    private static final long CROWDED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Shares shares;
    private final TrackedAccounts<AccountLoad> accounts =
            new TrackedAccounts<>(_ -> new AccountLoad(), load -> load.inFlight() == 0);
    private int inFlight;

    /** How many accounts have requests in flight. */
    private int holders;

    private boolean wasCrowded;
    private long crowdedAtNanos;

    Admission(int requestsMax) {
        shares = new Shares(requestsMax);
    }

    AccountLoad loadOf(long account) {
        return accounts.of(account);
    }

    /**
     * Whether a request that arrives now is refused.
     *
     * @param limit of its account and operation; null if there is none yet
     */
    boolean refuses(AccountLoad load, @Nullable InFlightLimit limit, long nowNanos) {
        int own = load.inFlight();
        if (!shares.allow(inFlight + 1, own + 1, own == 0 ? holders + 1 : holders)) {
            return true;
        }
        if (limit == null) {
            return false;
        }
        boolean isSmall = (long) own * holders * SMALL_PART < inFlight;
        boolean isRefused = !isSmall && limit.refuses(nowNanos);
        if (!isSmall && limit.isSet()) {
            wasCrowded = true;
            crowdedAtNanos = nowNanos;
        }
        return isRefused;
    }

    /** Whether no account's requests have been slow for long enough to be limited, lately. */
    boolean nodesHaveRoom(long nowNanos) {
        return !wasCrowded || nowNanos - crowdedAtNanos >= CROWDED_NANOS;
    }

    void begin(AccountLoad load) {
        holders += load.inFlight() == 0 ? 1 : 0;
        load.addInFlight(1);
        inFlight++;
    }

    void end(AccountLoad load) {
        load.addInFlight(-1);
        holders -= load.inFlight() == 0 ? 1 : 0;
        inFlight--;
    }
}
