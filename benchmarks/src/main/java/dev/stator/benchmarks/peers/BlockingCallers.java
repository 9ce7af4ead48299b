package dev.stator.benchmarks.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Gives each of the {@link Callers} a thread, for a client library whose calls block. */
final class BlockingCallers implements Callers.Client, AutoCloseable {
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
}
