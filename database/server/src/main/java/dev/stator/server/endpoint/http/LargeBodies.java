package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.SearchVectorsResponse;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread pools that parse large requests and serialize large search results. Vectors as text
 * would block an event loop for many milliseconds.
 *
 * <p>A waiting task keeps its request's memory and permit, which bounds the pools' queues.
 */
final class LargeBodies {
    private static final int LARGE_REQUEST_BYTES = 64 << 10;
    private static final int LARGE_ANSWER_BYTES = 24 << 10;

    private final Executor parsers = threads("requests-");
    private final Executor writers = threads("answers-");

    private static Executor threads(String name) {
        int count = Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 2);
        ThreadPoolExecutor threads =
                new ThreadPoolExecutor(
                        count,
                        count,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name(name, 0).factory());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /**
     * Returns whether to parse a request off the event loop. A write of one item parses too quickly
     * to justify two more thread switches.
     */
    static boolean isLarge(Operation operation, int bodyBytes) {
        return bodyBytes >= LARGE_REQUEST_BYTES && operation.has(Trait.SLOW_TO_PARSE);
    }

    static boolean isLarge(ApiResponse answer) {
        return answer instanceof SearchVectorsResponse search
                && search.sizeBytes() >= LARGE_ANSWER_BYTES;
    }

    Executor parsers() {
        return parsers;
    }

    void write(Runnable task) {
        writers.execute(task);
    }
}
