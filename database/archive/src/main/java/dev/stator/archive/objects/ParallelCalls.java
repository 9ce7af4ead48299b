package dev.stator.archive.objects;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Makes a call to an object store for each of a few names, side by side. */
public final class ParallelCalls {
    /** A call about one object. */
    public interface ObjectCall {
        void run(String name) throws IOException;
    }

    private ParallelCalls() {}

    /** Returns when all calls have ended, and throws the failure of the first name that has one. */
    public static void forEach(List<String> names, ObjectCall call) throws IOException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<String>> calls =
                    names.stream()
                            .map(name ->
                                    threads.submit(() -> {
                                        call.run(name);
                                        return name;
                                    }))
                            .toList();
            for (Future<String> each : calls) {
                each.get();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("no answer yet");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
