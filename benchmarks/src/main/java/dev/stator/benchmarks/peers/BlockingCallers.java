package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.KeyChooser;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Gives each of the {@link Callers} a thread, for a client library whose calls block. */
final class BlockingCallers implements Callers.Client, AutoCloseable {
    private static final int PERCENT = 100;

    private final List<ExecutorService> threads = new ArrayList<>();
    private final Call call;

    interface Call {
        /** Carries out a request; null if the answer is right. */
        @Nullable String errorOf(int caller, Callers.Request request);
    }

    BlockingCallers(int count, Call call) {
        this.call = call;
        for (int i = 0; i < count; i++) {
            threads.add(Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory()));
        }
    }

    @Override
    public void send(int caller, Callers.Request request, Callers.Callback callback) {
        threads.get(caller).execute(() -> callback.complete(call.errorOf(caller, request)));
    }

    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdown);
    }

    /** Offers a workload. Each free thread takes the next request, and waits until that is due. */
    RequestStats offer(Workload workload, long keys, Pacing.OpenLoop rate, long nanos)
            throws InterruptedException, BenchException {
        KeyChooser chooser = PeersPlan.distribution(workload).among(keys);
        AtomicLong taken = new AtomicLong();
        LongSupplier nextDueNanos = () -> rate.dueNanos(taken.getAndIncrement(), 0);
        RequestStats stats = new RequestStats();
        long startNanos = System.nanoTime();
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < threads.size(); i++) {
            int caller = i;
            running.add(
                    threads.get(i)
                            .submit(() -> {
                                RandomGenerator random = ThreadLocalRandom.current();
                                for (long due = nextDueNanos.getAsLong();
                                        due < nanos;
                                        due = nextDueNanos.getAsLong()) {
                                    var request =
                                            new Callers.Request(
                                                    workload.operation(random.nextInt(PERCENT)),
                                                    chooser.next(random),
                                                    1);
                                    callWhenDue(caller, request, startNanos + due, stats);
                                }
                            }));
        }
        try {
            for (Future<?> each : running) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new BenchException("the client failed: " + e.getCause());
        }
        stats.elapsed(System.nanoTime() - startNanos);
        return stats;
    }

    private void callWhenDue(
            int caller, Callers.Request request, long dueNanos, RequestStats stats) {
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        String error = call.errorOf(caller, request);
        long latencyNanos = System.nanoTime() - dueNanos;
        synchronized (this) {
            if (error == null) {
                stats.success(request.operation(), latencyNanos);
            } else {
                stats.error(error);
            }
        }
    }
}
