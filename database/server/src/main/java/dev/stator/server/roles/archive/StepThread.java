package dev.stator.server.roles.archive;

import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the blocking steps of one part of the archive on a thread of its own. The thread is never
 * interrupted, because that would close the files that it shares with its node.
 */
public final class StepThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StepThread.class);

    private static final long RETRY_MILLIS_MIN = 250;
    private static final long RETRY_MILLIS_MAX = 5_000;

    /** A step that waits for an unresponsive store does not hold up the stop of its process. */
    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(2);

    /** A bounded piece of work. */
    public interface BlockingStep {
        /**
         * Returns the milliseconds until the next step is due; 0 for at once.
         *
         * @throws IOException if the step is to be retried after a pause
         */
        long run() throws IOException;
    }

    private final BlockingStep step;
    private final Consumer<Throwable> onFailure;
    private final Thread thread;
    private final Semaphore wakes = new Semaphore(0);
    private final Semaphore closes = new Semaphore(0);
    private volatile boolean isClosed;

    /** The pause after the last step if that has failed, otherwise 0. */
    private long retryMillis;

    /**
     * @param onFailure receives any exception but an {@link IOException}; the thread then ends
     */
    public StepThread(String name, BlockingStep step, Consumer<Throwable> onFailure) {
        this.step = step;
        this.onFailure = onFailure;
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Makes the next step due, unless the thread pauses after a failure. Any thread may call. */
    public void wake() {
        if (wakes.availablePermits() == 0) {
            wakes.release();
        }
    }

    private void run() {
        try {
            while (!isClosed) {
                stepAndPause();
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            if (!isClosed) {
                onFailure.accept(e);
            }
        }
    }

    private void stepAndPause() throws InterruptedException {
        wakes.drainPermits();
        try {
            long pauseMillis = isClosed ? 0 : step.run();
            if (retryMillis > 0) {
                LOG.warn("{} works again", thread.getName());
                retryMillis = 0;
            }
            var _ = wakes.tryAcquire(pauseMillis, TimeUnit.MILLISECONDS);
        } catch (IOException e) {
            if (retryMillis == 0 && !isClosed) {
                LOG.warn(
                        "{} has failed and retries: {}",
                        thread.getName(),
                        StartFailures.describe(e));
            }
            retryMillis = Math.clamp(2 * retryMillis, RETRY_MILLIS_MIN, RETRY_MILLIS_MAX);
            var _ = closes.tryAcquire(retryMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** Lets no further step begin, and waits briefly for the one that runs. */
    @Override
    public void close() {
        isClosed = true;
        wakes.release();
        closes.release();
        try {
            if (thread.isAlive()) {
                var _ = thread.join(STOP_WAIT_MAX);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
