package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.KeyChooser;
import dev.stator.tools.load.Operation;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A closed loop over the client library of a peer, with the operations, keys and statistics of
 * {@code stator bench}. Each caller sends its next request on the thread that has its last answer.
 */
final class Callers {
    private static final int PERCENT = 100;
    private static final long SEED = 1;

    /** A caller pauses after an error, so that a cluster without a leader is not flooded. */
    private static final Executor AFTER_ERROR =
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final Client client;
    private final int count;
    private final SplittableRandom random = new SplittableRandom(SEED);

    /** An operation on {@code items} consecutive items, starting at {@code key}. */
    record Request(Operation operation, long key, int items) {}

    /** Receives the outcome of a request. */
    interface Callback {
        /** Takes the type of the error, or null for a correct answer. */
        void complete(@Nullable String error);
    }

    /** A client library. */
    interface Client {
        /**
         * Sends a request. The callback runs once, on any thread, within {@link
         * Database#TIMEOUT_MILLIS}.
         */
        void send(int caller, Request request, Callback callback);
    }

    Callers(Client client, int count) {
        this.client = client;
        this.count = count;
    }

    /** Sends the requests of a workload for that time, and waits for the last answers. */
    RequestStats run(Workload workload, long keys, long nanos) throws InterruptedException {
        KeyChooser chooser = PeersPlan.distribution(workload).among(keys);
        return new Loop() {
            @Override
            @Nullable Request next(long nowNanos) {
                return nowNanos >= nanos
                        ? null
                        : new Request(
                                workload.operation(random.nextInt(PERCENT)),
                                chooser.next(random),
                                1);
            }
        }.run();
    }

    /**
     * Writes a range of items. Batches that fail are sent again.
     *
     * @param timeout how long all batches may fail before the load is given up
     */
    void load(long from, long to, int batchItems, Duration timeout)
            throws InterruptedException, BenchException {
        ArrayDeque<Request> failed = new ArrayDeque<>();
        RequestStats stats =
                new Loop() {
                    private long nextKey = from;
                    private long writtenNanos;

                    @Override
                    @Nullable Request next(long nowNanos) {
                        if (!failed.isEmpty()) {
                            return nowNanos - writtenNanos > timeout.toNanos()
                                    ? null
                                    : failed.remove();
                        }
                        int items = (int) Math.min(batchItems, to - nextKey);
                        nextKey += items;
                        return items == 0
                                ? null
                                : new Request(Operation.BATCH_WRITE, nextKey - items, items);
                    }

                    @Override
                    void ended(Request request, boolean isCorrect, long nowNanos) {
                        if (isCorrect) {
                            writtenNanos = nowNanos;
                        } else {
                            failed.add(request);
                        }
                    }
                }.run();
        if (stats.successes() < Math.ceilDiv(to - from, batchItems)) {
            throw new BenchException("batches kept failing: " + stats.errors());
        }
    }

    /** One run of all callers. Its monitor guards its state. Times count from its creation. */
    abstract class Loop {
        private final RequestStats stats = new RequestStats();
        private final CountDownLatch busy = new CountDownLatch(count);
        private final long startNanos = System.nanoTime();
        private volatile boolean isAbandoned;

        /** Returns a caller's next request, or null to stop that caller. */
        abstract @Nullable Request next(long nowNanos);

        void ended(Request request, boolean isCorrect, long nowNanos) {}

        final RequestStats run() throws InterruptedException {
            try {
                for (int caller = 0; caller < count; caller++) {
                    send(caller);
                }
                busy.await();
                return stats;
            } finally {
                isAbandoned = true;
            }
        }

        private long nowNanos() {
            return System.nanoTime() - startNanos;
        }

        private void send(int caller) {
            long sentNanos = nowNanos();
            Request request;
            synchronized (this) {
                request = isAbandoned ? null : next(sentNanos);
            }
            if (request == null) {
                busy.countDown();
            } else {
                client.send(caller, request, error -> answered(caller, request, sentNanos, error));
            }
        }

        private void answered(int caller, Request request, long sentNanos, @Nullable String error) {
            long nowNanos = nowNanos();
            synchronized (this) {
                if (error == null) {
                    stats.success(request.operation(), nowNanos - sentNanos);
                } else {
                    stats.error(error);
                }
                stats.elapsed(Math.max(nowNanos, stats.elapsedNanos()));
                ended(request, error == null, nowNanos);
            }
            if (error == null) {
                send(caller);
            } else {
                AFTER_ERROR.execute(() -> send(caller));
            }
        }
    }
}
