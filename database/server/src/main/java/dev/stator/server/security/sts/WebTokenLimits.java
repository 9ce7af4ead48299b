package dev.stator.server.security.sts;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Throttles the calls with web tokens. Calls that were refused before have a rate of their own, so
 * a client that retries a bad token does not throttle the others at its address. Any thread may
 * call it.
 */
final class WebTokenLimits {
    private static final int REMEMBERED_MAX = 4_096;

    private final UnsignedCallLimiter refusedLimiter;
    private final UnsignedCallLimiter defaultLimiter;

    /** The hashes of the calls that were last refused, the oldest first. */
    private final SequencedSet<Integer> refused = new LinkedHashSet<>();

    WebTokenLimits(long nowNanos) {
        refusedLimiter = new UnsignedCallLimiter(nowNanos);
        defaultLimiter = new UnsignedCallLimiter(nowNanos);
    }

    /** Runs a call unless it is throttled. A call that fails is remembered as refused. */
    <T> CompletableFuture<T> run(
            String address,
            String roleAndToken,
            long nowNanos,
            Supplier<CompletableFuture<T>> call) {
        int hash = roleAndToken.hashCode();
        if (!limiterOf(hash).admits(address, nowNanos)) {
            throw new ApiException(new ApiError.Throttling("Rate exceeded"));
        }
        return CompletableFuture.completedFuture(roleAndToken)
                .thenCompose(_ -> call.get())
                .whenComplete((_, failure) -> remember(hash, failure != null));
    }

    private synchronized UnsignedCallLimiter limiterOf(int hash) {
        return refused.contains(hash) ? refusedLimiter : defaultLimiter;
    }

    private synchronized void remember(int hash, boolean isRefused) {
        refused.remove(hash);
        if (isRefused && refused.add(hash) && refused.size() > REMEMBERED_MAX) {
            refused.removeFirst();
        }
    }
}
