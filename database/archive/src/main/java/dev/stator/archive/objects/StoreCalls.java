package dev.stator.archive.objects;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;

/**
 * The calls that one step of a job makes to its stores. Any thread may abort them. A call over the
 * network runs on a virtual thread, because an interrupt closes the socket in which such a thread
 * blocks. {@link DirectoryCalls} makes those to a directory.
 */
public final class StoreCalls {
    private static final ScopedValue<StoreCalls> OF_STEP = ScopedValue.newInstance();

    /** One request and its answer. */
    public interface Call<T> extends Callable<T> {
        @Override
        T call() throws IOException;
    }

    private final LongSupplier clock;
    private Future<?> latest = CompletableFuture.completedFuture(true);
    private long beganNanos;

    /**
     * Whether an abort interrupts the call. In a directory, an interrupt would close the file and
     * wait for the call that hangs in it.
     */
    private boolean isInterruptible;

    public StoreCalls(LongSupplier clock) {
        this.clock = clock;
    }

    /** Runs the step whose calls these are. */
    public void run(Runnable step) {
        ScopedValue.where(OF_STEP, this).run(step);
    }

    /** Runs a call so that it can be aborted. Outside a job's step, it runs on this thread. */
    public static <T> T execute(Call<T> call) throws IOException {
        return execute(call, Thread.ofVirtual());
    }

    static <T> T execute(Call<T> call, Thread.Builder threads) throws IOException {
        try {
            return OF_STEP.isBound() ? OF_STEP.get().begin(call, threads).get() : call.call();
        } catch (CancellationException | InterruptedException _) {
            throw new InterruptedIOException("no answer yet, and another job needs the slot");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new Error(e.getCause());
            }
        }
    }

    private synchronized <T> Future<T> begin(Call<T> call, Thread.Builder threads) {
        if (areAborted()) {
            throw new CancellationException();
        }
        FutureTask<T> task = new FutureTask<>(call);
        latest = task;
        beganNanos = clock.getAsLong();
        isInterruptible = threads.start(task).isVirtual();
        return task;
    }

    /** Fails the current call if it has lasted this long, and then all later ones. */
    public synchronized void abortAfter(long nanos) {
        if (clock.getAsLong() - beganNanos >= nanos) {
            latest.cancel(isInterruptible);
        }
    }

    public synchronized boolean areAborted() {
        return latest.isCancelled();
    }
}
