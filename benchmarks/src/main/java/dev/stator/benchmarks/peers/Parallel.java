package dev.stator.benchmarks.peers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Work that several threads do at once. */
interface Parallel {
    void work(int thread) throws IOException, InterruptedException;

    /** Waits for all threads, and returns the seconds that they took. */
    static double run(int threads, Parallel task) throws IOException, InterruptedException {
        long began = System.nanoTime();
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            List<Future<Integer>> results = new ArrayList<>();
            for (int thread : IntStream.range(0, threads).toArray()) {
                results.add(
                        pool.submit(() -> {
                            task.work(thread);
                            return thread;
                        }));
            }
            for (Future<Integer> result : results) {
                result.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
        return (System.nanoTime() - began) / 1e9;
    }
}
