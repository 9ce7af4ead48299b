package dev.stator.tools.transfer;

import dev.stator.tools.client.StreamCalls;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lists a stream's shards in the background, since thousands of them take many seconds. DynamoDB
 * may list the children of a shard late, so the pauses begin short after a shard's end, and double.
 */
public final class ShardListings {
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Callable<StreamCalls.Description> listing;
    private @Nullable FutureTask<StreamCalls.Description> running;
    private StreamCalls.@Nullable Description latest;
    private long listedAtNanos = System.nanoTime() - PAUSE_NANOS_MAX;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private long begunAtNanos;

    public ShardListings(Callable<StreamCalls.Description> listing) {
        this.listing = listing;
    }

    /**
     * Begins a listing if one is due; returns whether one has ended. It waits only for the first.
     */
    public boolean poll() throws InterruptedException, TransferException {
        if (running == null && System.nanoTime() - listedAtNanos >= pauseNanos) {
            begunAtNanos = System.nanoTime();
            running = new FutureTask<>(listing);
            Thread.ofVirtual().start(running);
        }
        if (running == null || (latest != null && !running.isDone())) {
            return false;
        }
        try {
            latest = running.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TransferException cause) {
                throw cause;
            }
            throw new IllegalStateException(e);
        }
        running = null;
        listedAtNanos = System.nanoTime();
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return true;
    }

    public StreamCalls.Description latest() {
        return Objects.requireNonNull(latest);
    }

    /** Returns when the listing began whose end {@link #poll} has just reported. */
    long begunAtNanos() {
        return begunAtNanos;
    }

    /** Makes the next listings come soon. */
    public void hurry() {
        pauseNanos = PAUSE_NANOS_MIN;
    }
}
