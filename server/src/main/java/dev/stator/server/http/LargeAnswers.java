package dev.stator.server.http;

import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.SearchVectorsResponse;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that write large results of searches beside the event loops, which a hundred vectors
 * as text would hold for many milliseconds. A waiting answer keeps its reservation and its place in
 * the router's window, and these bound the queue.
 */
final class LargeAnswers {

    private static final int LARGE_BYTES = 24 << 10;

    private final ThreadPoolExecutor threads;

    LargeAnswers() {
        int count = Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 2);
        threads =
                new ThreadPoolExecutor(
                        count,
                        count,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("answers-", 0).factory());
        threads.allowCoreThreadTimeOut(true);
    }

    static boolean isLarge(ApiResponse answer) {
        return answer instanceof SearchVectorsResponse search && search.sizeBytes() >= LARGE_BYTES;
    }

    void execute(Runnable writing) {
        threads.execute(writing);
    }
}
