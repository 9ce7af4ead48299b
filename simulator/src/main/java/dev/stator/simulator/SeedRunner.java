package dev.stator.simulator;

import dev.stator.simulator.engine.Trace;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs the histories of seed after seed, several at a time, each in one thread. Their verdicts come
 * in the order of the seeds.
 */
final class SeedRunner {
    /** While a long history runs, each other thread runs at most this many later seeds. */
    private static final int SEEDS_AHEAD_MAX = 16;

    private final LongFunction<Verdict> history;
    private final int jobs;
    private final Consumer<Verdict> onVerdict;
    private final boolean endsAtFailure;
    private final RunTotals totals = new RunTotals();

    private record RunningSeed(long seed, Future<Verdict> history) {}

    /**
     * @param jobs the number of concurrent histories
     * @param endsAtFailure whether the first history that fails is the last
     * @param onVerdict receives every verdict
     */
    SeedRunner(RunOptions options, int jobs, boolean endsAtFailure, Consumer<Verdict> onVerdict) {
        this(
                seed -> SimulationRun.verdictOf(seed, options, new Trace(0, line -> {})),
                jobs,
                endsAtFailure,
                onVerdict);
    }

    SeedRunner(
            LongFunction<Verdict> history,
            int jobs,
            boolean endsAtFailure,
            Consumer<Verdict> onVerdict) {
        this.endsAtFailure = endsAtFailure;
        this.history = history;
        this.jobs = jobs;
        this.onVerdict = onVerdict;
    }

    RunTotals totals() {
        return totals;
    }

    /**
     * @param shouldContinue whether another history is to be begun
     * @return the first verdict that failed, if any did
     * @throws HeapExhaustedException if a history does not fit into the heap
     */
    Optional<Verdict> run(long firstSeed, long lastSeed, BooleanSupplier shouldContinue) {
        try (ExecutorService threads = Executors.newFixedThreadPool(jobs)) {
            ArrayDeque<RunningSeed> running = new ArrayDeque<>();
            Optional<Verdict> failed = Optional.empty();
            CompletionService<Verdict> histories = new ExecutorCompletionService<>(threads);
            long unreportedMax = 1 + (jobs - 1L) * SEEDS_AHEAD_MAX;
            int busy = 0;
            long next = firstSeed;
            while (failed.isEmpty() || !endsAtFailure) {
                if (!running.isEmpty() && running.element().history().isDone()) {
                    Verdict verdict = take(running.remove());
                    if (failed.isEmpty() && !verdict.passed()) {
                        failed = Optional.of(verdict);
                    }
                } else if (busy < jobs
                        && running.size() < unreportedMax
                        && next <= lastSeed
                        && shouldContinue.getAsBoolean()) {
                    long seed = next++;
                    running.add(new RunningSeed(seed, histories.submit(() -> history.apply(seed))));
                    busy++;
                } else if (busy > 0) {
                    awaitAny(histories);
                    busy--;
                } else {
                    break;
                }
            }
            return failed;
        }
    }

    private static void awaitAny(CompletionService<Verdict> histories) {
        try {
            var _ = histories.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private Verdict take(RunningSeed running) {
        Verdict verdict;
        try {
            verdict = running.history().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof OutOfMemoryError cause) {
                throw new HeapExhaustedException(running.seed(), cause);
            }
            verdict = Verdict.ofSimulatorFailure(running.seed(), e);
        }
        totals.add(verdict);
        onVerdict.accept(verdict);
        return verdict;
    }
}
