package dev.stator.server.roles.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.globaltables.LinkPauses;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stops the calls to and from the regions whose link an operator has paused. Any thread may use it.
 *
 * <p>A call is judged by a read of the pauses that began at most {@link LinkPauses#CACHE_TTL_NANOS}
 * before the call. Under load the next read begins earlier, so no call waits for one.
 */
final class LinkGate {
    /** The replicator's polls keep the reads this recent while the cluster has global tables. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String region;
    private final LinkPauses pauses;
    private final Executor owner;
    private @Nullable PauseSnapshot last;
    private @Nullable CompletableFuture<PauseSnapshot> next;

    private record PauseSnapshot(List<String> paused, long startedNanos) {}

    /**
     * @param owner the thread that may use the pauses
     */
    LinkGate(String region, LinkPauses pauses, Executor owner) {
        this.region = region;
        this.pauses = pauses;
        this.owner = owner;
    }

    /** Fails with an ApiException if the link is paused, or if the pauses cannot be read. */
    CompletableFuture<?> checkOpen(String remoteRegion) {
        return readSince(System.nanoTime() - LinkPauses.CACHE_TTL_NANOS)
                .thenAccept(snapshot -> {
                    if (snapshot.paused.contains(remoteRegion)) {
                        throw new ApiException(
                                new ApiError.ServiceUnavailable(
                                        "An operator of %s has paused its link to %s"
                                                .formatted(region, remoteRegion)));
                    }
                });
    }

    private synchronized CompletableFuture<PauseSnapshot> readSince(long sinceNanos) {
        long nowNanos = System.nanoTime();
        CompletableFuture<PauseSnapshot> running = next;
        if (running == null
                && (last == null
                        || nowNanos - last.startedNanos > LinkPauses.CACHE_TTL_NANOS / 2)) {
            running = read(nowNanos);
        }
        return last != null && last.startedNanos - sinceNanos >= 0
                ? CompletableFuture.completedFuture(last)
                : Objects.requireNonNull(running).thenCompose(_ -> readSince(sinceNanos));
    }

    private CompletableFuture<PauseSnapshot> read(long nowNanos) {
        CompletableFuture<PauseSnapshot> result = new CompletableFuture<>();
        next = result;
        Consumer<List<String>> found =
                paused -> {
                    PauseSnapshot snapshot = new PauseSnapshot(paused, nowNanos);
                    finishRead(snapshot);
                    result.complete(snapshot);
                };
        Consumer<ApiError> failed =
                error -> {
                    finishRead(null);
                    result.completeExceptionally(
                            new ApiException(
                                    new ApiError.ServiceUnavailable(
                                            "The region %s cannot tell whether its link is paused: %s"
                                                    .formatted(region, error.message()))));
                };
        try {
            owner.execute(() -> pauses.read(found, failed));
        } catch (RejectedExecutionException _) {
            failed.accept(new ApiError.ServiceUnavailable("The server is stopping"));
        }
        return result;
    }

    private synchronized void finishRead(@Nullable PauseSnapshot snapshot) {
        next = null;
        last = snapshot == null ? last : snapshot;
    }

    /** Returns whether the link was paused at a recent call. */
    synchronized boolean isPaused(String remoteRegion) {
        return last != null
                && System.nanoTime() - last.startedNanos < RECENT_NANOS
                && last.paused.contains(remoteRegion);
    }
}
