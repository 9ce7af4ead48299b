package dev.stator.archive.old;

import dev.stator.controlplane.autoadmin.context.EpochCheck;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Checks once the epochs that an {@link Inventory} needs beside its own. One thread uses it. */
public final class OtherEpochs implements AutoCloseable {
    /** The result is final, so a store that fails quickly gets this many more attempts. */
    private static final int RETRIES_MAX = 10;

    private static final long RETRY_MICROS_MAX = TimeUnit.SECONDS.toMicros(30);

    private final SequencedMap<EpochCheck.Id, EpochChecker> waiting = new LinkedHashMap<>();
    private final Map<EpochCheck.Id, EpochCheck> results = new LinkedHashMap<>();
    private final LongSupplier clock;
    private int retries;
    private long failedMicros;

    /**
     * @param cluster the one whose archive the inventory lists
     * @param clock the wall clock in microseconds
     */
    public OtherEpochs(
            List<EpochCheck.Order> orders,
            Location.Opener locations,
            String cluster,
            long memoryBytes,
            LongSupplier clock) {
        this.clock = clock;
        EpochChecker.Setup setup = new EpochChecker.Setup(locations, cluster, memoryBytes, clock);
        orders.forEach(order -> waiting.put(order.id(), new EpochChecker(setup, order, 0)));
    }

    /** See {@link OldArchive#resumeCheck}. */
    public void resumeCheck(Predicate<String> earlier, Consumer<String> found) {
        waiting.values().forEach(checker -> checker.resumeCheck(earlier, found));
    }

    /** Does a bounded piece of work, and returns whether there is more. */
    public boolean step() throws IOException {
        if (!waiting.isEmpty()) {
            EpochChecker checker = waiting.firstEntry().getValue();
            checker.step();
            if (checker.result().isComplete()
                    || (!checker.result().error().isEmpty()
                            && !checker.isReading()
                            && !mayRetry())) {
                retries = 0;
                results.put(waiting.pollFirstEntry().getKey(), checker.result());
            }
        }
        return !waiting.isEmpty();
    }

    private boolean mayRetry() {
        if (retries == 0) {
            failedMicros = clock.getAsLong();
        }
        return ++retries <= RETRIES_MAX
                && Math.abs(clock.getAsLong() - failedMicros) < RETRY_MICROS_MAX;
    }

    public String progress() {
        return "checking other epochs: %d of %d"
                .formatted(results.size(), results.size() + waiting.size());
    }

    public Map<EpochCheck.Id, EpochCheck> results() {
        return results;
    }

    @Override
    public void close() throws IOException {
        for (EpochChecker checker : waiting.values()) {
            checker.close();
        }
    }
}
