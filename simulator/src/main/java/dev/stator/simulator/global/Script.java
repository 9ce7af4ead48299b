package dev.stator.simulator.global;

import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.engine.Coroutine;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets a history be written as sequential code. Each method blocks in simulated time until it is
 * done.
 */
record Script(Simulation simulation, Coroutine steps, Violations violations) {
    static final long MILLIS = 1_000_000;
    static final long SECOND = 1_000 * MILLIS;

    private static final long POLL_NANOS = 200 * MILLIS;
    private static final long WAIT_NANOS_MAX = 240 * SECOND;
    private static final long ANSWER_NANOS_MAX = 12 * SECOND;

    void sleep(long nanos) {
        steps.sleep(nanos);
    }

    void until(String what, BooleanSupplier holds) {
        untilNone(() ->
                holds.getAsBoolean()
                        ? Optional.empty()
                        : Optional.of("timed out waiting until " + what));
    }

    /**
     * Waits until the supplier reports no problem. A problem that outlasts the timeout is a
     * violation.
     */
    void untilNone(Supplier<Optional<String>> problem) {
        long endNanos = simulation.nowNanos() + WAIT_NANOS_MAX;
        for (Optional<String> found = problem.get(); found.isPresent(); found = problem.get()) {
            if (simulation.nowNanos() > endNanos) {
                violations.add(Property.PROGRESS, found.get());
            }
            sleep(POLL_NANOS);
        }
    }

    /** Retries a call until it gives a result. A call that fails or times out gives none. */
    <T> T result(String what, Consumer<Consumer<Optional<T>>> call) {
        List<T> results = new ArrayList<>();
        until(
                what,
                () -> {
                    attempt(call).ifPresent(results::add);
                    return !results.isEmpty();
                });
        return results.getFirst();
    }

    <T> Optional<T> attempt(Consumer<Consumer<Optional<T>>> call) {
        List<Optional<T>> answers = new ArrayList<>();
        call.accept(answers::add);
        long endNanos = simulation.nowNanos() + ANSWER_NANOS_MAX;
        while (answers.isEmpty() && simulation.nowNanos() < endNanos) {
            sleep(2 * MILLIS);
        }
        return answers.isEmpty() ? Optional.empty() : answers.getFirst();
    }
}
