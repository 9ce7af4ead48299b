package dev.stator.server.security.sts;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Throttles the calls with web tokens. Calls that were refused before have a rate of their own, so
 * a client that repeats a bad token does not throttle the others at its address. Any thread may
 * call it.
 */
final class WebTokenLimits {
    private static final int REMEMBERED_MAX = 4_096;

    private final UnsignedRate ofRefused;
    private final UnsignedRate ofOthers;

    /** The hashes of the calls that were last refused, the oldest first. */
    private final SequencedSet<Integer> refused = new LinkedHashSet<>();

    WebTokenLimits(long nowNanos) {
        ofRefused = new UnsignedRate(nowNanos);
        ofOthers = new UnsignedRate(nowNanos);
    }

    /**
     * Runs a call, which fails if it is refused.
     *
     * @param asked the role and the token
     */
    <T> CompletableFuture<T> run(
            String address, String asked, long nowNanos, Supplier<CompletableFuture<T>> call) {
        int hash = asked.hashCode();
        if (!rateOf(hash).admits(address, nowNanos)) {
            throw new ApiException(new ApiError.Throttling("Rate exceeded"));
        }
        return CompletableFuture.completedFuture(asked)
                .thenCompose(_ -> call.get())
                .whenComplete((_, failure) -> remember(hash, failure != null));
    }

    private synchronized UnsignedRate rateOf(int hash) {
        return refused.contains(hash) ? ofRefused : ofOthers;
    }

    private synchronized void remember(int hash, boolean isRefused) {
        refused.remove(hash);
        if (isRefused && refused.add(hash) && refused.size() > REMEMBERED_MAX) {
            refused.removeFirst();
        }
    }
}
